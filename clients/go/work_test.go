package synod_test

import (
	"context"
	"slices"
	"testing"
	"time"

	synod "synod.dev/synod.git/clients/go"
	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// shortTTL only drives the timers of the client, because the scripted sidecar guarantees each hold for an hour.
const shortTTL = 50 * time.Millisecond

// stubborn is work that ignores its signal.
type stubborn struct{ begun, signalled, end chan struct{} }

func newStubborn() stubborn {
	return stubborn{make(chan struct{}), make(chan struct{}), make(chan struct{})}
}

func (w stubborn) work(ctx context.Context) error {
	close(w.begun)
	<-ctx.Done()
	close(w.signalled)
	<-w.end
	return nil
}

func (w stubborn) block(ctx context.Context, _ *synod.Hold) error { return w.work(ctx) }
func (w stubborn) run(ctx context.Context, _ *synod.Run) error    { return w.work(ctx) }

func (s *script) stop(id int64, reason string) {
	s.send(&pb.HoldResponse{Message: &pb.HoldResponse_Stop_{Stop: &pb.HoldResponse_Stop{Id: id, Reason: reason}}})
}

// dropsWithin waits for this number of TTLs of pings, and reports whether a hold or the session has ended.
func (s *script) dropsWithin(ttls int64, id int64) (has bool) {
	until := s.pings.Load() + 10*ttls
	eventually(func() bool {
		for len(s.requests) > 0 {
			has = (<-s.requests).GetDrop().GetId() == id || has
		}
		has = has || len(s.closed) > 0
		return has || s.pings.Load() > until
	})
	return has
}

func (s *script) awaitDrop(id int64) {
	for (<-s.requests).GetDrop().GetId() != id {
	}
}

func (s *script) lock(c *synod.Client, name string) (h *synod.Hold) {
	locked := inGoroutine(func() (err error) { h, err = c.Lock(s.t.Context(), name); return err })
	s.grant(s.hold(), 0)
	is(s.t, <-locked, nil)
	return h
}

func (s *script) awaitKept(tokens ...int64) {
	eventually(func() bool {
		kept := s.kept.Load()
		return kept != nil && slices.Equal(slices.Sorted(slices.Values(*kept)), tokens)
	})
}

// kindsOfWork has a call for each kind, and the command that forces its hold.
var kindsOfWork = map[string]struct {
	force string
	call  func(context.Context, *synod.Client, stubborn) error
}{
	"a block": {"lock break w", func(ctx context.Context, c *synod.Client, w stubborn) error {
		return c.WithLock(ctx, "w", w.block)
	}},
	"a set": {"lock break w", func(ctx context.Context, c *synod.Client, w stubborn) error {
		return c.WithLocks(ctx, []string{"w"}, func(ctx context.Context, _ *synod.LockSet) error { return w.work(ctx) })
	}},
	"a lock without a block": {"lock break w", func(ctx context.Context, c *synod.Client, w stubborn) error {
		h := must(c.Lock(ctx, "w"))
		defer h.Release()
		return w.work(h.Context())
	}},
	"a leadership without a block": {"election resign w", func(ctx context.Context, c *synod.Client, w stubborn) error {
		h := must(c.Lead(ctx, "w"))
		defer h.Release()
		return w.work(h.Context())
	}},
	"a block of a candidate": {"election resign w", func(ctx context.Context, c *synod.Client, w stubborn) error {
		return c.Candidate("w").WhileLeading(ctx, w.block)
	}},
	"a run": {"job stop w --force", func(ctx context.Context, c *synod.Client, w stubborn) error {
		return c.RunJob(ctx, "w", "@daily", w.run, synod.FinishWithin(time.Millisecond))
	}},
}

func TestWorkThatIgnoresItsSignalIsReportedAndKeepsItsHold(t *testing.T) {
	t.Parallel()
	for kind, each := range kindsOfWork {
		for _, ending := range []string{"a stop", "a close"} {
			t.Run(kind+" after "+ending, func(t *testing.T) {
				var log logLines
				s, c := startScript(t, synod.TTL(shortTTL), log.option())
				w := newStubborn()
				inGoroutine(func() error { return each.call(t.Context(), c, w) })
				id := s.grant(s.hold(), 1)
				if <-w.begun; ending == "a stop" {
					s.stop(id, "STOPPED")
				} else {
					is(t, c.Close(), nil)
				}
				<-w.signalled
				log.await("synodctl " + each.force + " --namespace default")
				report := <-s.stuck
				if fence := report.Fences[0]; report.SessionId != scriptKey || fence.Name != "w" || fence.FencingToken != id {
					t.Fatalf("got the report %v", report)
				}
				equal(t, s.dropsWithin(3, id), false)
				close(w.end)
				if s.awaitDrop(id); ending == "a close" {
					s.end(id, "DROPPED", "OK")
					<-s.closed
				}
			})
		}
	}
}

func TestABlockThatIgnoresTheEndOfItsContextIsReportedAndKeepsItsLock(t *testing.T) {
	s, c := startScript(t, synod.TTL(shortTTL))
	w := newStubborn()
	ctx, cancel := context.WithCancel(t.Context())
	inGoroutine(func() error { return c.WithLock(ctx, "w", w.block) })
	id := s.grant(s.hold(), 0)
	<-w.begun
	cancel()
	<-s.stuck
	equal(t, s.dropsWithin(3, id), false)
	close(w.end)
	s.awaitDrop(id)
}

func TestAShardOutlastsTheLeaveOfItsReplicaUntilAForcedClose(t *testing.T) {
	s, c := startScript(t, synod.TTL(shortTTL))
	w := newStubborn()
	defer close(w.end)
	r := goReplica(s, c, func(ctx context.Context, _ *synod.Shard) error { return w.work(ctx) })
	r.admit(r.expectJoin())
	id := r.grantShard(1)
	is(t, c.Close(), nil)
	is(t, <-r.result, nil)
	<-w.signalled
	<-s.stuck
	equal(t, s.dropsWithin(3, id), false)
	is(t, c.ForceClose(), nil)
	s.awaitDrop(id)
}

func TestAStoppedLeadershipIsHandedOverOneTTLAfterTheLastCheck(t *testing.T) {
	t.Parallel()
	const ttl = 500 * time.Millisecond
	// Each check returns a time before its last yes.
	for name, check := range map[string]func(*script, *synod.Candidate) time.Time{
		"IsLeader": func(s *script, k *synod.Candidate) (before time.Time) {
			eventually(func() bool { before = time.Now(); return k.IsLeader(s.t.Context()) == nil })
			return before
		},
		"the context of its hold": func(s *script, k *synod.Candidate) time.Time {
			h := must(k.WaitUntilElected(s.t.Context()))
			s.dropsWithin(1, -1)
			is(s.t, h.Context().Err(), nil)
			return time.Now()
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, c := startScript(t, synod.TTL(ttl))
			k := c.Candidate("w")
			id := s.grant(s.hold(), 0)
			checked := check(s, k)
			s.stop(id, "MOVED")
			if s.awaitDrop(id); time.Since(checked) < ttl || len(s.stuck) > 0 {
				t.Fatal("the leadership was handed over early, or reported as stuck")
			}
		})
	}
}

func TestNoTimerEndsACheckedLeadershipAfterTheCloseOfItsClient(t *testing.T) {
	t.Parallel()
	// Each check returns what ends the leadership.
	for name, check := range map[string]func(*script, *synod.Client, *synod.Candidate) func() error{
		"IsLeader and Close": func(s *script, _ *synod.Client, k *synod.Candidate) func() error {
			eventually(func() bool { return k.IsLeader(s.t.Context()) == nil })
			return k.Close
		},
		"its hold and Release": func(s *script, _ *synod.Client, k *synod.Candidate) func() error {
			h := must(k.WaitUntilElected(s.t.Context()))
			s.dropsWithin(1, -1)
			return h.Release
		},
		"its hold and ForceClose": func(s *script, c *synod.Client, k *synod.Candidate) func() error {
			must(k.WaitUntilElected(s.t.Context()))
			return c.ForceClose
		},
	} {
		t.Run(name, func(t *testing.T) {
			var log logLines
			s, c := startScript(t, synod.TTL(time.Second), log.option())
			k := c.Candidate("w")
			id := s.grant(s.hold(), 0)
			end := check(s, c, k)
			is(t, c.Close(), nil)
			log.await("synodctl election resign w")
			equal(t, (<-s.stuck).Fences[0].FencingToken, id)
			equal(t, s.dropsWithin(1, id), false)
			ended := inGoroutine(end)
			s.awaitDrop(id)
			s.end(id, "DROPPED", "OK")
			<-ended
		})
	}
}

func TestCloseWaitsOnlyForTheBlocksOfACheckedLeadership(t *testing.T) {
	s, c := startScript(t, synod.TTL(time.Hour))
	k, w := c.Candidate("w"), newStubborn()
	id := s.grant(s.hold(), 0)
	must(k.WaitUntilElected(t.Context()))
	inGoroutine(func() error { return k.WhileLeading(t.Context(), w.block) })
	<-w.begun
	closed := inGoroutine(c.Close)
	<-w.signalled
	close(w.end)
	is(t, <-closed, nil)
	inGoroutine(k.Close)
	s.awaitDrop(id)
	s.end(id, "DROPPED", "OK")
}

func TestABrokenSessionIsResumedWithTheTokensOfItsWork(t *testing.T) {
	s, c := startScript(t)
	first, last := s.lock(c, "a"), s.lock(c, "b")
	synod.CutConnection(c)
	<-last.Context().Done()
	open := <-s.resumes
	if open.Resume.SessionId != scriptKey || string(open.Resume.Secret) != scriptSecret || open.Socket.WitnessPort == 0 {
		t.Fatalf("got %v", open)
	}
	s.awaitKept(first.Token(), last.Token())
	is(t, first.Release(), synod.ErrLockLost)
	s.awaitKept(last.Token())
	equal(t, len(s.closed), 0)
	is(t, last.Release(), synod.ErrLockLost)
	equal(t, <-s.closed, scriptKey)
}

func TestASessionWithTooManyTokensIsResumedWithNone(t *testing.T) {
	s, c := startScript(t)
	for range 1025 {
		s.lock(c, "a")
	}
	synod.CutConnection(c)
	s.awaitKept()
}

func TestAClientResumesAgainUntilItsSessionHasExpired(t *testing.T) {
	s, c := startScript(t, synod.TTL(shortTTL))
	h := s.lock(c, "a")
	synod.CutConnection(c)
	s.awaitKept(h.Token())
	s.expired.Store(true)
	<-s.resumes
	<-s.resumes
	s.lock(c, "in-the-next-session")
	s.dropsWithin(3, -1)
	equal(t, len(s.resumes), 0)
}
