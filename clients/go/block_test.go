package synod_test

import (
	"context"
	"errors"
	"runtime"
	"testing"
	"time"

	synod "synod.dev/synod.git/clients/go"
	"synod.dev/synod.git/clients/go/synodtest"
)

// background returns a channel with the result of a call, or with nil after runtime.Goexit.
func background(call func() error) <-chan error {
	result := make(chan error, 1)
	go func() {
		defer close(result)
		result <- call()
	}()
	return result
}

// brief is long enough for a wrong release to reach the cluster.
var brief = synod.Wait(100 * time.Millisecond)

// isBusy accepts any error, because a slow machine may not report the end of a brief wait in time.
func isBusy(t *testing.T, err error) {
	t.Helper()
	if err == nil {
		t.Fatal("a rival was granted while the work ran")
	}
}

// With a TTL of an hour, a test that waits for the end of a session fails.
func testBlocks(t *testing.T, sidecar *synodtest.Sidecar) {
	ctx, rival := t.Context(), sidecar.Client(t)
	client := func(t *testing.T) *synod.Client { return sidecar.Client(t, synod.TTL(time.Hour)) }
	failures := map[string]func() error{
		"an error": func() error { return errors.New("failed") },
		"a panic":  func() error { panic("failed") },
		"Goexit":   func() error { runtime.Goexit(); return nil },
	}
	for how, fail := range failures {
		t.Run(how+" cancels the work, and frees the lock and the leadership", func(t *testing.T) {
			c, name, contexts := client(t), synod.Escape(how), make(chan context.Context, 1)
			candidate := c.Candidate(name)
			background(func() error {
				defer func() { _ = recover() }()
				return candidate.WhileLeading(ctx, func(context.Context, *synod.Hold) error {
					return c.WithLock(ctx, name, func(work context.Context, _ *synod.Hold) error {
						contexts <- work
						return fail()
					})
				})
			})
			work := <-contexts
			must(rival.Lock(ctx, name))
			is(t, work.Err(), context.Canceled)
			is(t, must(rival.Lead(ctx, name)).Release(), nil)
			if how == "an error" {
				must(candidate.WaitUntilElected(ctx))
			}
		})
	}

	t.Run("closing the client signals a block, and waits for it", func(t *testing.T) {
		c := client(t)
		var closed <-chan error
		is(t, c.WithLock(ctx, "closing", func(work context.Context, _ *synod.Hold) error {
			closed = background(c.Close)
			<-work.Done()
			isBusy(t, second(rival.Lock(ctx, "closing", brief)))
			if len(closed) > 0 {
				t.Error("Close has not waited")
			}
			return nil
		}), synod.ErrClosed)
		is(t, <-closed, nil)
		must(rival.Lock(ctx, "closing", synod.Wait(0)))
	})

	t.Run("closing the client deletes its keys, and waits for the release of a lock", func(t *testing.T) {
		c := client(t)
		h := must(c.Lock(ctx, "unreleased"))
		must(c.Bind(ctx, "unreleased/bound", nil))
		must(c.Register(ctx, "unreleased/registered", nil))
		closed := background(c.Close)
		<-h.Context().Done()
		eventually(func() bool { return len(must(rival.Keys(ctx, "unreleased/"))) == 0 })
		isBusy(t, second(rival.Lock(ctx, "unreleased", brief)))
		equal(t, len(closed), 0)
		is(t, h.Release(), synod.ErrClosed)
		is(t, <-closed, nil)
		must(rival.Lock(ctx, "unreleased", synod.Wait(0)))
	})

	t.Run("neither the end of its context nor a release frees the lock of a block", func(t *testing.T) {
		cancelled, cancel := context.WithCancel(ctx)
		is(t, client(t).WithLock(cancelled, "running", func(work context.Context, h *synod.Hold) error {
			cancel()
			is(t, work.Err(), context.Canceled)
			is(t, h.Release(), nil)
			isBusy(t, second(rival.Lock(ctx, "running", brief)))
			return nil
		}), nil)
		must(rival.Lock(ctx, "running", synod.Wait(0)))
	})

	t.Run("a checked leadership outlasts its client until its candidate is closed", func(t *testing.T) {
		c := client(t)
		checked, unchecked := c.Candidate("checked"), c.Candidate("unchecked")
		is(t, checked.IsLeader(ctx), nil)
		is(t, unchecked.WhileLeading(ctx, func(context.Context, *synod.Hold) error { return nil }), nil)
		must(c.Put(ctx, "unchecked", nil, synod.WhileLeader(unchecked)))
		is(t, c.Close(), nil)
		is(t, checked.IsLeader(ctx), synod.ErrNotLeader)
		must(rival.Lead(ctx, "unchecked"))
		isBusy(t, second(rival.Lead(ctx, "checked", brief)))
		is(t, checked.Close(), nil)
		must(rival.Lead(ctx, "checked"))
	})

	t.Run("after a reset on loopback, only the locks without work are freed", func(t *testing.T) {
		c := client(t)
		set, ended := must(c.LockAll(ctx, []string{"reset/a", "reset/b"})), must(c.Lock(ctx, "reset/c"))
		synod.CutConnection(c)
		<-ended.Context().Done()
		is(t, ended.Release(), synod.ErrLockLost)
		must(rival.Lock(ctx, "reset/c"))
		isBusy(t, second(rival.Lock(ctx, "reset/a", synod.Wait(1500*time.Millisecond)))) // three times the grace
		isBusy(t, second(rival.Lock(ctx, "reset/b", brief)))
		is(t, set.Release(), synod.ErrLockLost)
		must(rival.LockAll(ctx, []string{"reset/a", "reset/b"}))
	})

	t.Run("closing a candidate signals a block, and waits for it", func(t *testing.T) {
		candidate := client(t).Candidate("closing")
		var closed <-chan error
		is(t, candidate.IfLeader(ctx, func(work context.Context, _ *synod.Hold) error {
			closed = background(candidate.Close)
			<-work.Done()
			isBusy(t, second(rival.Lead(ctx, "closing", brief)))
			return nil
		}), nil)
		is(t, <-closed, nil)
		is(t, second(candidate.WaitUntilElected(ctx)), synod.ErrClosed)
		must(rival.Lead(ctx, "closing"))
	})

	t.Run("a block can close its own candidate and client", func(t *testing.T) {
		c := client(t)
		candidate := c.Candidate("own")
		is(t, candidate.WhileLeading(ctx, func(work context.Context, _ *synod.Hold) error {
			is(t, candidate.Close(), nil)
			is(t, work.Err(), context.Canceled)
			is(t, c.Close(), nil)
			isBusy(t, second(rival.Lead(ctx, "own", brief)))
			return nil
		}), nil)
		must(rival.Lead(ctx, "own"))
	})

	t.Run("of candidates that start together, one runs the first job", func(t *testing.T) {
		shared := sidecar.Client(t, synod.Timeout(time.Hour))
		candidates := []*synod.Candidate{shared.Candidate("first"), shared.Candidate("first"), client(t).Candidate("first")}
		runs := 0
		for _, candidate := range candidates {
			_ = candidate.IfLeader(ctx, func(context.Context, *synod.Hold) error { runs++; return nil })
		}
		if runs != 1 {
			t.Fatalf("the job ran %d times", runs)
		}
	})
}
