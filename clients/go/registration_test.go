package synod_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	synod "synod.dev/synod.git/clients/go"
	"synod.dev/synod.git/clients/go/synodtest"
)

func testRegistrations(t *testing.T, sidecar *synodtest.Sidecar) {
	ctx, direct := t.Context(), sidecar.Client(t, synod.Namespace("registry"))
	client := func(t *testing.T, options ...synod.Option) *synod.Client {
		return sidecar.Client(t, append(options, synod.Namespace("registry"), synod.TTL(time.Hour))...)
	}
	entry := func(key string) synod.Entry { return must(direct.List(ctx, key)).Entries[0] }

	t.Run("a key moves to the next session without a deletion, and the locks of the previous one are freed", func(t *testing.T) {
		p := startProxy(t, sidecar)
		c := client(t, synod.Endpoint(p.endpoint))
		r, h := must(c.Register(ctx, "moved", []byte("1"))), must(c.Lock(ctx, "moved"))
		created := entry("moved").CreateRevision
		p.setDown(true)
		eventually(func() bool { return !r.IsRegistered() })
		is(t, h.Release(), synod.ErrLockLost)
		set := background(func() error { return r.Set(ctx, []byte("2")) })
		eventually(func() bool { return p.refused.Load() > 1 })
		p.setDown(false)
		is(t, <-set, nil)
		must(direct.Lock(ctx, "moved"))
		equal(t, string(entry("moved").Data), "2")
		equal(t, entry("moved").CreateRevision, created)
		is(t, r.Close(), nil)
		is(t, second(direct.Get(ctx, "moved")), synod.ErrNotFound)
		is(t, r.Set(ctx, nil), synod.ErrClosed)
	})

	t.Run("a new value is one put, and no loss", func(t *testing.T) {
		log := &logLines{}
		r := must(client(t, log.option()).Register(ctx, "set", nil))
		var isDone atomic.Bool
		gap := background(func() error {
			for !isDone.Load() {
				if !r.IsRegistered() {
					return errors.New("the key was not registered")
				}
				time.Sleep(50 * time.Microsecond)
			}
			return nil
		})
		for i := range 20 {
			is(t, r.Set(ctx, fmt.Append(nil, i)), nil)
		}
		hasReason(t, r.Set(ctx, make([]byte, 4097)), "VALUE_TOO_LARGE", "4096")
		isDone.Store(true)
		is(t, <-gap, nil)
		equal(t, entry("set").Version, 21)
		equal(t, log.count("synod"), 0)
	})

	t.Run("Set leaves the key to another process before the notice of that has arrived", func(t *testing.T) {
		p, log := startProxy(t, sidecar), &logLines{}
		old := must(client(t, synod.Endpoint(p.endpoint), log.option()).Register(ctx, "late", []byte("old")))
		p.answers.Lock()
		must(client(t).Register(ctx, "late", []byte("new")))
		limited, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
		defer cancel()
		err := old.Set(limited, []byte("draining"))
		p.answers.Unlock()
		is(t, err, context.DeadlineExceeded)
		is(t, old.Set(ctx, []byte("draining")), nil)
		equal(t, string(entry("late").Data), "new")
		log.await("has replaced")
	})

	t.Run("a registration of a server ends with its context", func(t *testing.T) {
		serving, stop := context.WithCancel(ctx)
		r := must(client(t).RegisterWhileReady(serving, "server", nil))
		equal(t, r.IsRegistered(), true)
		stop()
		eventually(func() bool { return errors.Is(second(direct.Get(ctx, "server")), synod.ErrNotFound) })
		is(t, r.Set(ctx, nil), synod.ErrClosed)
	})

	for name, isCutOff := range map[string]bool{"connected": false, "cut-off": true} {
		t.Run("a "+name+" process that was replaced leaves the key alone until it is free", func(t *testing.T) {
			p, log := startProxy(t, sidecar), &logLines{}
			old := must(client(t, synod.Endpoint(p.endpoint), log.option()).Register(ctx, name, []byte("old")))
			if isCutOff {
				p.setDown(true)
			}
			next := must(client(t).Register(ctx, name, []byte("new")))
			if isCutOff {
				p.setDown(false)
			}
			log.await("has replaced")
			is(t, old.Set(ctx, []byte("draining")), nil)
			equal(t, string(entry(name).Data), "new")
			equal(t, old.IsRegistered(), false)
			is(t, next.Close(), nil)
			eventually(old.IsRegistered)
			equal(t, string(entry(name).Data), "draining")
		})
	}
}
