package synod_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"testing"

	synod "synod.dev/synod.git/clients/go"
	"synod.dev/synod.git/clients/go/synodtest"
)

func isMaybeApplied(t *testing.T, err error, want bool) {
	t.Helper()
	var failure *synod.Error
	if !errors.As(err, &failure) || failure.MaybeApplied != want {
		t.Fatalf("got the error %#v, want MaybeApplied to be %t", err, want)
	}
}

func returning(data []byte) func(synod.Value) ([]byte, error) {
	return func(synod.Value) ([]byte, error) { return data, nil }
}

func TestAnEmptyNamespaceInTheEnvironmentIsAnError(t *testing.T) {
	t.Setenv("SYNOD_NAMESPACE", "")
	c := synod.New()
	defer c.Close()
	hasReason(t, second(c.Get(t.Context(), "k")), "ARGUMENT_INVALID", "SYNOD_NAMESPACE")
}

func testMistakes(t *testing.T, sidecar *synodtest.Sidecar) {
	ctx, data := t.Context(), []byte("data")
	put := []synod.Operation{synod.OpPut("k", data)}

	t.Run("an empty or misplaced argument is an error, and nothing is stored", func(t *testing.T) {
		c := sidecar.Client(t, synod.Namespace("mistakes"))
		h, k := must(c.Lock(ctx, "lock")), c.Candidate("election")
		withEachWrite := func(conditions ...synod.Condition) []error {
			return []error{second(c.Put(ctx, "k", data, conditions...)), second(c.Delete(ctx, "k", conditions...)),
				second(c.DeletePrefix(ctx, "k", conditions...)), second(c.Update(ctx, "k", returning(data), conditions...)),
				second(c.Commit(ctx, synod.Transaction{Then: put}, conditions...))}
		}
		mistakes := withEachWrite(synod.IfRevision(7), synod.IfRevision(0))
		mistakes = append(mistakes, withEachWrite([]synod.Condition{}...)...)
		for _, condition := range []synod.Condition{nil, synod.WhileHeld(nil), synod.WhileHeld(&synod.Hold{}),
			synod.WhileAllHeld(nil), synod.WhileAllHeld(&synod.LockSet{}), synod.WhileAllHeld(&synod.LockSet{Grant: h}),
			synod.WhileLeader(nil), synod.WhileLeader(&synod.Candidate{}), synod.WhileValid(synod.Fence{}),
			synod.WhileValid(synod.Fence{Name: "lock"})} {
			mistakes = append(mistakes, withEachWrite(condition)...)
		}
		for _, grant := range []synod.Grant{nil, (*synod.Hold)(nil), (*synod.BoundKey)(nil), &synod.LockSet{}, &synod.Run{}} {
			bound := []synod.Operation{synod.OpPutBound("k", data, grant)}
			mistakes = append(mistakes, second(c.Commit(ctx, synod.Transaction{Then: bound})))
		}
		mistakes = append(mistakes,
			second(c.Commit(ctx, synod.Transaction{When: make([]synod.Compare, 1), Then: put})),
			second(c.Commit(ctx, synod.Transaction{Then: put, Otherwise: make([]synod.Operation, 1)})),
			second(c.Commit(ctx, synod.Transaction{When: []synod.Compare{}, Then: put})),
			second(c.Commit(ctx, synod.Transaction{Then: put, Otherwise: put})),
			second(c.Update(ctx, "k", returning(nil))), second(sidecar.Client(t, synod.Namespace("")).Put(ctx, "k", data)),
			second(c.Update(ctx, "k", nil)), c.WithLock(ctx, "lock", nil), c.WithLocks(ctx, []string{"lock"}, nil),
			k.IfLeader(ctx, nil), k.WhileLeading(ctx, nil), c.RunJob(ctx, "job", "@daily", nil),
			second(c.RunDue(ctx, "job", "@daily", nil)), c.RunJob(ctx, "job", "@daily", unexpected, nil),
			second(c.Lock(ctx, "a", nil)), second(c.Lock(ctx, "a", synod.Proclaim(data))),
			second(c.Lead(ctx, "a", synod.Shared())), second(c.LockAll(ctx, []string{"a"}, synod.Proclaim(data))),
			second(c.LockAll(ctx, nil)), second(c.Candidate("a", nil).WaitUntilElected(ctx)),
			c.Group("group", nil).Join(ctx), second(c.Group("group", nil).View(ctx)),
			second(sidecar.Client(t, nil).Put(ctx, "k", data)))
		for i, err := range mistakes {
			if failure := (*synod.Error)(nil); !errors.As(err, &failure) || failure.Reason != "ARGUMENT_INVALID" {
				t.Errorf("the mistake %d got the error %v", i, err)
			}
		}
		if keys := must(c.Keys(ctx, "")); len(keys) > 0 {
			t.Fatalf("got the keys %v", keys)
		}
	})

	t.Run("an update that returns nil leaves the value, and one may return an empty value", func(t *testing.T) {
		c := sidecar.Client(t, synod.Namespace("results"))
		revision := must(c.Put(ctx, "k", data))
		hasReason(t, second(c.Update(ctx, "k", returning(nil))), "ARGUMENT_INVALID", "returned nil")
		equal(t, must(c.Get(ctx, "k")).Revision, revision)
		must(c.Update(ctx, "k", returning([]byte{})))
		must(c.Update(ctx, "k", func(old synod.Value) ([]byte, error) { return old.Data, nil }))
	})

	t.Run("an update or a transaction inside another of the same client is refused", func(t *testing.T) {
		c, other := sidecar.Client(t, synod.Namespace("nested")), sidecar.Client(t, synod.Namespace("nested"))
		nest := func() {
			hasReason(t, second(c.Update(ctx, "inner", returning(data))), "ARGUMENT_INVALID", "inside")
			hasReason(t, c.Transact(ctx, func(tx *synod.Tx) error { return tx.Put("inner", data) }), "ARGUMENT_INVALID", "inside")
			must(other.Update(ctx, "other", returning(data)))
		}
		must(c.Update(ctx, "outer", func(synod.Value) ([]byte, error) { nest(); return data, nil }))
		is(t, c.Transact(ctx, func(tx *synod.Tx) error { nest(); return tx.Put("outer", data) }), nil)
		is(t, second(c.Get(ctx, "inner")), synod.ErrNotFound)
	})

	t.Run("a buffer that changes after the call does not change what is stored", func(t *testing.T) {
		c, buffer := sidecar.Client(t, synod.Namespace("buffers")), []byte("passed")
		operation, proclaim := synod.OpPut("k", buffer), synod.Proclaim(buffer)
		clear(buffer)
		must(c.Commit(ctx, synod.Transaction{Then: []synod.Operation{operation}}))
		must(c.Lead(ctx, "e", proclaim))
		if got := fmt.Sprintf("%s %s", must(c.Get(ctx, "k")).Data, must(c.Leader(ctx, "e")).Value); got != "passed passed" {
			t.Fatalf("got %q", got)
		}
	})

	t.Run("a candidate fences with the leadership that it has when the call begins", func(t *testing.T) {
		c := sidecar.Client(t, synod.Namespace("fences"))
		leader := c.Candidate("e")
		first, fence := must(leader.WaitUntilElected(ctx)), synod.WhileLeader(leader)
		standby := c.Candidate("e")
		err := second(c.Put(ctx, "k", data, synod.WhileLeader(standby)))
		is(t, err, synod.ErrNotLeader)
		hasReason(t, err, "NOT_LEADER", "nothing was written")
		is(t, standby.Close(), nil)
		is(t, second(c.Update(ctx, "k", func(synod.Value) ([]byte, error) {
			is(t, first.Release(), nil)
			must(leader.WaitUntilElected(ctx))
			return data, nil
		}, fence)), synod.ErrLockLost)
		must(c.Put(ctx, "k", data, fence, synod.IfRevision(0)))
	})

	t.Run("a block and a bind tell whether a write may have happened", func(t *testing.T) {
		p, direct := startProxy(t, sidecar), sidecar.Client(t, synod.Namespace("doubts"))
		c := sidecar.Client(t, synod.Namespace("doubts"), synod.Endpoint(p.endpoint))
		// unanswered interrupts a write when the cluster has stored its key.
		unanswered := func(key string, interrupt func(), write func() error) error {
			p.answers.Lock()
			defer p.answers.Unlock()
			result := background(write)
			eventually(func() bool { return second(direct.Get(ctx, key)) == nil })
			interrupt()
			return <-result
		}
		must(c.Put(ctx, "connected", data))
		cancelled, cancel := context.WithCancel(ctx)
		err := c.WithLock(cancelled, "a", func(work context.Context, _ *synod.Hold) error {
			_ = unanswered("a", cancel, func() error { return second(c.Put(work, "a", data)) })
			return work.Err()
		})
		is(t, err, context.Canceled)
		isMaybeApplied(t, err, true)

		cancelled, cancel = context.WithCancel(ctx)
		isMaybeApplied(t, unanswered("b", cancel, func() error { return second(c.Bind(cancelled, "b", data)) }), true)
		isMaybeApplied(t, second(c.Bind(ctx, "a b", data)), false)

		for key, isAnswered := range map[string]bool{"c": true, "d": false} {
			err = c.WithLock(ctx, key, func(work context.Context, h *synod.Hold) error {
				write := func() error { return second(c.Put(ctx, key, data, synod.WhileHeld(h))) }
				must(c.Keys(ctx, key)) // connects again
				if cut := func() { p.setDown(false) }; isAnswered {
					is(t, write(), nil)
					cut()
				} else {
					_ = unanswered(key, cut, write)
				}
				<-work.Done()
				return nil
			})
			is(t, err, synod.ErrLockLost)
			isMaybeApplied(t, err, true)
		}
		err = c.WithLock(ctx, "e", func(work context.Context, _ *synod.Hold) error {
			p.setDown(false)
			<-work.Done()
			return nil
		})
		is(t, err, synod.ErrLockLost)
		isMaybeApplied(t, err, false)
	})

	t.Run("watches that do not read hinder no call", func(t *testing.T) {
		c, large := sidecar.Client(t, synod.Namespace("unread")), []byte(strings.Repeat("x", 1<<20))
		from := must(c.Put(ctx, "k", data))
		for range 12 {
			next, stop := iter.Pull2(c.Changes(ctx, "k", from))
			defer stop()
			next()
		}
		for range 3 {
			must(c.Put(ctx, "k", large))
			must(c.Get(ctx, "k"))
		}
	})
}
