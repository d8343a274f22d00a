package synod_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	synod "synod.dev/synod.git/clients/go"
	"synod.dev/synod.git/clients/go/synodtest"
)

// proxy makes a sidecar look as if it restarted.
type proxy struct {
	endpoint string
	refused  atomic.Int32
	answers  sync.RWMutex // they wait while it is locked
	mu       sync.Mutex
	down     bool
	open     []net.Conn
}

func startProxy(t *testing.T, sidecar *synodtest.Sidecar) *proxy {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	p := &proxy{endpoint: listener.Addr().String()}
	t.Cleanup(func() { _ = listener.Close(); p.setDown(true) })
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			p.mu.Lock()
			if p.down {
				p.refused.Add(1)
				_ = client.Close()
			} else {
				server := must(net.Dial("tcp", sidecar.Endpoint))
				p.open = append(p.open, client, server)
				go io.Copy(gated{client, &p.answers}, server)
				go io.Copy(server, client)
			}
			p.mu.Unlock()
		}
	}()
	return p
}

type gated struct {
	to   io.Writer
	gate *sync.RWMutex
}

func (g gated) Write(data []byte) (int, error) {
	g.gate.RLock()
	defer g.gate.RUnlock()
	return g.to.Write(data)
}

func (p *proxy) setDown(down bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, conn := range p.open {
		_ = conn.Close()
	}
	p.down, p.open = down, nil
}

// logLines collects what a client logs.
type logLines struct{ sync.Map }

func (l *logLines) Write(line []byte) (int, error) {
	l.Store(new(int), string(line))
	return len(line), nil
}

func (l *logLines) option() synod.Option { return synod.Logger(slog.New(slog.NewTextHandler(l, nil))) }

func (l *logLines) count(text string) (count int) {
	for _, line := range l.Range {
		if strings.Contains(line.(string), text) {
			count++
		}
	}
	return count
}

func (l *logLines) await(text string) { eventually(func() bool { return l.count(text) > 0 }) }

// crowd starts calls at the same time, and returns a function that waits for their success.
func crowd(t *testing.T, count int, call func(int) error) func() {
	results := make(chan error, count)
	for i := range count {
		go func() { results <- call(i) }()
	}
	return func() {
		for range count {
			is(t, <-results, nil)
		}
	}
}

func testWaits(t *testing.T, sidecar *synodtest.Sidecar) {
	ctx, rival := t.Context(), sidecar.Client(t, synod.TTL(time.Hour), synod.Timeout(time.Hour))

	t.Run("waits and candidates outlast an outage, and not behind their old session", func(t *testing.T) {
		p, log := startProxy(t, sidecar), &logLines{}
		c := sidecar.Client(t, synod.Endpoint(p.endpoint), synod.TTL(time.Hour), synod.Timeout(0), log.option())
		eventually(func() bool { return second(c.Keys(ctx, "none")) == nil })
		held := must(rival.Lock(ctx, "outage"))
		waiter := background(func() error { return second(c.Lock(ctx, "outage")) })
		candidate := c.Candidate("outage")
		first := must(candidate.WaitUntilElected(ctx))
		p.setDown(true)
		<-first.Context().Done()
		eventually(func() bool { return p.refused.Load() > 3 })
		p.setDown(false)
		is(t, first.Release(), synod.ErrLockLost)
		is(t, held.Release(), nil)
		is(t, <-waiter, nil)
		if next := must(candidate.WaitUntilElected(ctx)); next.Token() <= first.Token() || next.GuaranteedFor() <= 0 {
			t.Fatalf("token %d follows %d", next.Token(), first.Token())
		}
		for _, text := range []string{"a hold was lost", "has no session", "has a new session"} {
			log.await(text)
		}
	})

	t.Run("the session of a broken stream is closed when its block has ended", func(t *testing.T) {
		p := startProxy(t, sidecar)
		c := sidecar.Client(t, synod.Endpoint(p.endpoint), synod.TTL(time.Hour))
		is(t, c.WithLock(ctx, "cut", func(work context.Context, _ *synod.Hold) error {
			p.setDown(false)
			<-work.Done()
			must(c.Lock(ctx, "in-the-next-session"))
			isBusy(t, second(rival.Lock(ctx, "cut", brief)))
			return nil
		}), synod.ErrLockLost)
		must(rival.Lock(ctx, "cut"))
	})

	t.Run("a refused candidate says why", func(t *testing.T) {
		log := &logLines{}
		candidate := sidecar.Client(t, log.option()).Candidate("a:b")
		hasReason(t, second(candidate.WaitUntilElected(ctx)), "NAME_INVALID", "A-Z")
		log.await("the campaign failed")
	})

	t.Run("a crowd at one lock hinders no other call", func(t *testing.T) {
		must(rival.Lock(ctx, "crowded"))
		waiting, cancel := context.WithCancel(ctx)
		var started atomic.Int32
		await := crowd(t, 5000, func(int) error {
			started.Add(1)
			if _, err := rival.Lock(waiting, "crowded"); waiting.Err() == nil {
				return fmt.Errorf("the wait has ended with %v", err)
			}
			return nil
		})
		eventually(func() bool { return started.Load() == 5000 })
		is(t, second(rival.Lock(ctx, "crowded", synod.Wait(0))), synod.ErrLockTimeout)
		isBusy(t, second(rival.Lock(ctx, "crowded", brief)))
		crowd(t, 100, func(int) error { return second(rival.Lock(ctx, "readers", synod.Shared(), synod.Wait(0))) })()
		cancel()
		await()
	})

	t.Run("simultaneous puts succeed, and all their keys are listed", func(t *testing.T) {
		crowd(t, 1500, func(i int) error { return second(rival.Put(ctx, fmt.Sprint("many/", i), nil)) })()
		if keys := must(rival.Keys(ctx, "many/")); len(keys) != 1500 || !slices.IsSorted(keys) {
			t.Fatalf("got %d keys", len(keys))
		}
	})
}
