package synod_test

import (
	"context"
	"errors"
	"iter"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	synod "synod.dev/synod.git/clients/go"
	"synod.dev/synod.git/clients/go/synodtest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func second[T any](_ T, err error) error { return err }

func is(t *testing.T, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Fatalf("got the error %v, want %v", err, want)
	}
}

func hasReason(t *testing.T, err error, reason, advice string) {
	t.Helper()
	var failure *synod.Error
	if !errors.As(err, &failure) || failure.Reason != reason || !strings.Contains(failure.Message, advice) {
		t.Fatalf("got the error %#v, want %s with %q", err, reason, advice)
	}
}

func eventually(condition func() bool) {
	for !condition() {
		time.Sleep(5 * time.Millisecond)
	}
}

func TestWithASidecar(t *testing.T) {
	sidecar := synodtest.Start(t)
	ctx := t.Context()
	client := func(t *testing.T, options ...synod.Option) *synod.Client {
		return sidecar.Client(t, append(options, synod.Namespace("default"), synod.TTL(time.Minute))...)
	}
	breakLock := func(name string) {
		_ = must(http.Post("http://"+sidecar.HTTPEndpoint+"/v1/LockService/BreakLock", "application/json",
			strings.NewReader(`{"name":"`+name+`","reason":"it hangs"}`))).Body.Close()
	}

	t.Run("a write refuses a condition that it cannot check, and an update ends with its function", func(t *testing.T) {
		c, broken := client(t), errors.New("no number")
		deletion := []synod.Operation{synod.OpDeletePrefix("checked")}
		must(c.Put(ctx, "checked", nil))
		hasReason(t, second(c.Commit(ctx, synod.Transaction{Then: deletion}, synod.IfRevision(1))), "ARGUMENT_INVALID", "RevisionIs")
		hasReason(t, second(c.DeletePrefix(ctx, "checked", synod.IfRevision(1))), "ARGUMENT_INVALID", "RevisionIs")
		when := []synod.Compare{synod.VersionIs("checked", ">=", 5)}
		hasReason(t, second(c.Commit(ctx, synod.Transaction{When: when, Then: deletion})), "ARGUMENT_INVALID", "relation")
		hasReason(t, second(c.Put(ctx, "checked\xff", nil)), "NAME_INVALID", "")
		is(t, second(c.Update(ctx, "checked", func(synod.Value) ([]byte, error) { return nil, broken })), broken)
		if entries := must(c.List(ctx, "checked")).Entries; len(entries) != 1 || entries[0].Version != 1 {
			t.Fatalf("got %v, want the key unchanged", entries)
		}
	})

	t.Run("holds fence the writes of a client of another namespace", func(t *testing.T) {
		c := sidecar.Client(t, synod.Namespace("common"), synod.TTL(time.Minute))
		lock, set := must(c.Lock(ctx, "a")), must(c.LockAll(ctx, []string{"b", "@other/c"}))
		must(client(t).Put(ctx, "fenced-elsewhere", nil, synod.WhileHeld(lock), synod.WhileAllHeld(set)))
		is(t, errors.Join(lock.Release(), set.Release()), nil)
	})

	t.Run("goroutines exclude each other, and their tokens increase", func(t *testing.T) {
		c := client(t)
		var last int64
		var workers sync.WaitGroup
		for range 100 {
			workers.Add(1)
			go func() {
				defer workers.Done()
				err := c.WithLock(ctx, "counter", func(_ context.Context, h *synod.Hold) error {
					if h.Token() <= last {
						t.Errorf("token %d follows %d", h.Token(), last)
					}
					last = h.Token()
					return h.EnsureHeld()
				})
				if err != nil {
					t.Error(err)
				}
			}()
		}
		workers.Wait()
	})

	t.Run("a wait ends with its time or its context, and leaves the queue", func(t *testing.T) {
		c := client(t)
		h := must(c.Lock(ctx, "busy"))
		is(t, second(c.Lock(ctx, "busy", synod.Wait(0))), synod.ErrLockTimeout)
		brief, cancel := context.WithTimeout(ctx, 10*time.Millisecond)
		defer cancel()
		is(t, second(c.Lock(brief, "busy")), context.DeadlineExceeded)
		is(t, h.Release(), nil)
		is(t, h.Release(), nil)
		is(t, h.EnsureHeld(), synod.ErrReleased)
		must(c.Lock(ctx, "busy"))
	})

	t.Run("shared locks and semaphores have several holders", func(t *testing.T) {
		c := client(t)
		for range 2 {
			must(c.Lock(ctx, "shared", synod.Shared()))
			must(c.Lock(ctx, "pool", synod.Permits(2)))
		}
		is(t, second(c.Lock(ctx, "shared", synod.Wait(0))), synod.ErrLockTimeout)
		is(t, second(c.Lock(ctx, "pool", synod.Permits(2), synod.Wait(0))), synod.ErrLockTimeout)
	})

	t.Run("a loss cancels the work, and its writes are refused", func(t *testing.T) {
		c := client(t)
		err := c.WithLock(ctx, "broken", func(work context.Context, h *synod.Hold) error {
			must(c.Put(work, "fenced", nil, synod.WhileHeld(h)))
			breakLock("broken")
			<-work.Done()
			is(t, context.Cause(work), synod.ErrLockLost)
			is(t, second(c.Delete(ctx, "fenced", synod.WhileHeld(h))), synod.ErrLockLost)
			return nil
		})
		is(t, err, synod.ErrLockLost)
		hasReason(t, err, "BROKEN", "it hangs")
	})

	t.Run("the next candidate leads when the leader leaves", func(t *testing.T) {
		c := client(t, synod.Identity("web-0"))
		is(t, second(c.Leader(ctx, "boss")), synod.ErrNotFound)
		first := c.Candidate("boss", synod.Proclaim([]byte("here")))
		is(t, first.IsLeader(ctx), nil) // already the first answer
		leader := must(c.Leader(ctx, "boss"))
		if leader.Identity != "web-0" || string(leader.Value) != "here" || leader.Token != must(first.Hold()).Token() {
			t.Fatalf("the leader is %+v", leader)
		}
		next := client(t).Candidate("boss")
		is(t, next.IsLeader(ctx), synod.ErrNotLeader)
		is(t, first.Close(), nil)
		is(t, first.IsLeader(ctx), synod.ErrNotLeader)
		eventually(func() bool { return next.IsLeader(ctx) == nil })
	})

	t.Run("values have revisions, and a watch follows them", func(t *testing.T) {
		c := client(t)
		is(t, second(c.Get(ctx, "config/a")), synod.ErrNotFound)
		revision := must(c.Put(ctx, "config/a", []byte("red"), synod.IfRevision(0)))
		is(t, second(c.Put(ctx, "config/a", nil, synod.IfRevision(0))), synod.ErrRevisionMismatch)
		if value := must(c.Get(ctx, "config/a")); string(value.Data) != "red" || value.Revision != revision {
			t.Fatalf("the value is %+v", value)
		}
		next, stop := iter.Pull2(c.Watch(ctx, "config/"))
		defer stop()
		before, _, _ := next()
		must(c.Put(ctx, "config/b", []byte("blue")))
		both, _, _ := next()
		must(c.Delete(ctx, "config/a"))
		after, _, _ := next()
		if len(before) != 1 || len(both) != 2 || len(after) != 1 || string(after["config/b"].Data) != "blue" {
			t.Fatalf("the views are %v, %v and %v", before, both, after)
		}
		is(t, c.Close(), nil)
		_, err, _ := next()
		is(t, err, synod.ErrClosed)
	})

	t.Run("an observer follows the leaders", func(t *testing.T) {
		c := client(t)
		next, stop := iter.Pull2(c.Observe(ctx, "observed"))
		defer stop()
		before, _, _ := next()
		h := must(c.Lead(ctx, "observed", synod.Proclaim([]byte("here"))))
		during, _, _ := next()
		is(t, second(c.Lead(ctx, "observed", synod.Wait(0))), synod.ErrLockTimeout)
		is(t, h.Release(), nil)
		after, err, _ := next()
		if err != nil || before.Token != 0 || during.Token != h.Token() || string(during.Value) != "here" || after.Token != 0 {
			t.Fatalf("the leaders are %v, %v and %v, and the error is %v", before, during, after, err)
		}
	})

	t.Run("blocks", func(t *testing.T) { testBlocks(t, sidecar) })
	t.Run("waits", func(t *testing.T) { testWaits(t, sidecar) })
	t.Run("mistakes", func(t *testing.T) { testMistakes(t, sidecar) })
	t.Run("updates", func(t *testing.T) { testUpdates(t, sidecar) })
	t.Run("registrations", func(t *testing.T) { testRegistrations(t, sidecar) })
	t.Run("caches", func(t *testing.T) { testCaches(t, sidecar) })
	t.Run("watches", func(t *testing.T) { testWatches(t, sidecar) })

	t.Run("bad input gets advice, and costs no other hold", func(t *testing.T) {
		c := client(t)
		h := must(c.Lock(ctx, "kept"))
		hasReason(t, second(c.Lock(ctx, "a:b")), "NAME_INVALID", "A-Z")
		hasReason(t, second(c.Lock(ctx, "\xff")), "ARGUMENT_INVALID", "use a name")
		hasReason(t, second(c.Lock(ctx, "a", synod.Permits(0))), "ARGUMENT_INVALID", "allowed")
		hasReason(t, second(c.Lead(ctx, "a", synod.Proclaim(make([]byte, 5000)))), "VALUE_TOO_LARGE", "allowed")
		hasReason(t, second(c.Put(ctx, "a", make([]byte, 2<<20))), "VALUE_TOO_LARGE", "1 MiB")
		hasReason(t, second(sidecar.Client(t, synod.TTL(0)).Lock(ctx, "a")), "ARGUMENT_INVALID", "ttl")
		missing := synod.TokenFile(filepath.Join(t.TempDir(), "token"))
		hasReason(t, second(client(t, missing).Lock(ctx, "a")), "UNAUTHENTICATED", "SYNOD_TOKEN_FILE")
		is(t, h.EnsureHeld(), nil)
	})

	t.Run("closing the client by force frees its locks", func(t *testing.T) {
		c := client(t)
		h := must(c.Lock(ctx, "closed"))
		is(t, c.ForceClose(), nil)
		is(t, h.EnsureHeld(), synod.ErrLockLost)
		is(t, second(c.Lock(ctx, "closed")), synod.ErrClosed)
		must(client(t).Lock(ctx, "closed", synod.Wait(0)))
	})

	t.Run("the end of the sidecar is a loss", func(t *testing.T) {
		h := must(client(t).Lead(ctx, "last"))
		sidecar.Stop()
		<-h.Context().Done()
		is(t, h.Release(), synod.ErrLockLost)
	})
}

func TestWithoutASidecarTheErrorNamesTheEndpoint(t *testing.T) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	_ = listener.Close()
	c := synod.New(synod.Endpoint(listener.Addr().String()), synod.TokenFile(""), synod.Timeout(100*time.Millisecond))
	defer c.Close()
	hasReason(t, second(c.Lock(t.Context(), "a")), "SIDECAR_UNAVAILABLE", "SYNOD_ENDPOINT")
	for _, err := range c.Watch(t.Context(), "") {
		hasReason(t, err, "SIDECAR_UNAVAILABLE", "SYNOD_ENDPOINT")
	}
	var failure *synod.Error
	if !errors.As(second(c.Put(t.Context(), "a", nil)), &failure) || failure.MaybeApplied {
		t.Fatalf("got %#v, want an error of a write that was not sent", failure)
	}
}
