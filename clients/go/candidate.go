package synod

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

const (
	// campaignDelay is the pause after a refused campaign, and after work that has failed.
	campaignDelay = time.Second
	// blindWait is how long a new candidate that may not read its election expects to be elected.
	blindWait = 2 * time.Second
)

// Candidate stands in an election in the background, and again after each loss. It is an Elector of gocron.
type Candidate struct {
	client     *Client
	name       string
	life       context.Context
	stop       context.CancelCauseFunc
	done       chan struct{}
	undecided  context.Context // ends with the first outcome of the campaign
	decide     context.CancelFunc
	rivalCheck sync.Once
	workFailed atomic.Bool

	mu      sync.Mutex
	hold    *Hold         // the last leadership
	failure error         // of the last campaign, while the next one has not succeeded
	changed chan struct{} // closed and replaced after each campaign
}

// candidateKey finds the candidate in the context of its holds.
type candidateKey struct{}

// Candidate starts to campaign, until the candidate or the client is closed.
func (c *Client) Candidate(name string, options ...HoldOption) *Candidate {
	k := &Candidate{client: c, name: name, done: make(chan struct{}), changed: make(chan struct{})}
	k.life, k.stop = c.bound(context.WithValue(context.Background(), candidateKey{}, k))
	k.undecided, k.decide = context.WithCancel(k.life)
	go k.campaign(slices.Clone(options))
	return k
}

func (k *Candidate) campaign(options []HoldOption) {
	defer close(k.done)
	logged := "" // the reason of the last refusal
	for k.life.Err() == nil {
		h, err := k.client.Lead(k.life, k.name, options...)
		var refusal *Error
		if errors.As(err, &refusal) && refusal.Reason != logged && k.life.Err() == nil &&
			!errors.Is(err, ErrLockTimeout) && !errors.Is(err, ErrClosed) {
			logged = refusal.Reason
			k.client.log().Warn("synod: the campaign failed, and will be repeated", "election", k.name, "error", err)
		}
		if err == nil {
			h.session.locked(func() { h.ofCandidate = true })
		}
		k.mu.Lock()
		k.hold, k.failure = h, err
		close(k.changed)
		k.changed = make(chan struct{})
		k.mu.Unlock()
		k.decide()
		if err == nil {
			logged = ""
			k.lead(h)
		}
		if k.workFailed.Swap(false) || err != nil {
			pause(k.life, campaignDelay)
		}
	}
}

// lead returns when a leadership has ended and was given up.
func (k *Candidate) lead(h *Hold) {
	select {
	case <-h.ctx.Done():
	case <-k.life.Done():
	}
	h.resign()
	<-h.dropped
	h.awaitConfirmation()
}

// checkForRival ends the wait for the first outcome if another candidate leads. The stream reports only grants.
func (k *Candidate) checkForRival() {
	defer k.decide()
	c := k.client
	if c.awaitAgent(k.undecided) != nil {
		return
	}
	ctx, cancel := c.limited(k.undecided, 0)
	defer cancel()
	for delay := retryDelay; pause(ctx, delay); delay = longer(delay) {
		leader, err := c.leader(ctx, k.name)
		if err != nil {
			pause(ctx, blindWait)
			return
		}
		if s := c.session.Load(); leader != nil && (s == nil || !s.mayBelongTo(k, leader)) {
			return
		}
	}
}

// mayBelongTo reports whether a leadership is in this session, and not known to be that of another hold.
func (s *session) mayBelongTo(k *Candidate, leader *pb.Leader) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, h := range s.holds {
		if h.kind == pb.ClaimKind_CLAIM_KIND_ELECTION && h.name == k.name && h.token == leader.FencingToken {
			return h.ctx.Value(candidateKey{}) == k
		}
	}
	id := leader.Claimant.GetSessionId()
	return id == s.number || id == s.key
}

// Hold returns the current leadership, for its token and its context. It never waits. Without one, the error
// is [ErrNotLeader], and also wraps the error of the last campaign if that failed. To fence a write, use [WhileLeader].
//
// The client cannot know when work under this hold ends. So after its context has ended, the next leader waits for
// [Hold.Release] or [Candidate.Close]. After a loss or a stop, but not after [Client.Close], it waits at most one [TTL].
func (k *Candidate) Hold() (*Hold, error) { return k.current(expose) }

func expose(h *Hold) bool { return h.noteCheck(true) }

// current returns the leadership if it passes a check.
func (k *Candidate) current(isHeld func(*Hold) bool) (*Hold, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	switch outage := k.client.outage.Load(); {
	case k.failure != nil:
		return nil, fmt.Errorf("%w; its last campaign failed: %w", ErrNotLeader, k.failure)
	case outage != nil:
		return nil, fmt.Errorf("%w; its client has no session: %w", ErrNotLeader, outage)
	case k.hold == nil || k.life.Err() != nil || !isHeld(k.hold):
		return nil, ErrNotLeader
	}
	return k.hold, nil
}

// IsLeader returns nil while the candidate leads, and otherwise the error of [Candidate.Hold]. A new candidate
// first waits until it knows who leads, so that a job at the start of the program is not skipped. The context
// and the [Timeout] of the client limit that wait.
//
// The client cannot know when the work after this check ends, so call [Candidate.Close] then. Until that call, a
// leadership with a nil within the last [TTL] outlasts [Client.Close]. After a loss or a stop, it passes to another
// candidate one TTL after the last nil. Run longer work with [Candidate.IfLeader].
func (k *Candidate) IsLeader(ctx context.Context) error {
	_, err := k.decidedHold(ctx, func(h *Hold) bool { return h.noteCheck(false) })
	return err
}

func (k *Candidate) decidedHold(ctx context.Context, isHeld func(*Hold) bool) (*Hold, error) {
	k.rivalCheck.Do(func() { go k.checkForRival() })
	select {
	case <-k.undecided.Done():
	case <-ctx.Done():
	}
	return k.current(isHeld)
}

// WaitUntilElected returns the leadership as soon as the candidate has it. It fails if the context ends, the
// candidate is closed, or its next campaign fails as [Client.Lead] does. The leadership is handed over as that of
// [Candidate.Hold] is.
func (k *Candidate) WaitUntilElected(ctx context.Context) (*Hold, error) {
	return k.elected(ctx, expose)
}

func (k *Candidate) elected(ctx context.Context, isHeld func(*Hold) bool) (*Hold, error) {
	for hasWaited := false; ; hasWaited = true {
		k.mu.Lock()
		changed, failure := k.changed, k.failure
		k.mu.Unlock()
		if h, err := k.current(isHeld); err == nil {
			return h, nil
		}
		if hasWaited && failure != nil {
			return nil, failure
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, k.client.failure(ctx, ctx.Err())
		case <-k.life.Done():
			return nil, k.client.failure(k.life, k.life.Err())
		}
	}
}

// IfLeader runs a job if [Candidate.IsLeader] returns nil, and otherwise returns its error. The end of the
// leadership cancels the context of the job, and the next leader waits for its return.
// A resignation adds no error of its own, so a job that stops early should return the error of its context.
func (k *Candidate) IfLeader(ctx context.Context, job func(context.Context, *Hold) error) error {
	if job == nil {
		return noFunction("IfLeader")
	}
	h, err := k.decidedHold(ctx, (*Hold).Held)
	if err != nil {
		return err
	}
	return h.run(ctx, job)
}

// WhileLeading waits until the candidate is elected, and then runs work once, as [Candidate.IfLeader] does. If
// work fails or panics, the candidate resigns, and campaigns again after a second.
func (k *Candidate) WhileLeading(ctx context.Context, work func(context.Context, *Hold) error) error {
	if work == nil {
		return noFunction("WhileLeading")
	}
	h, err := k.elected(ctx, (*Hold).Held)
	if err != nil {
		return err
	}
	succeeded := false
	defer func() {
		if !succeeded && h.Held() {
			k.workFailed.Store(true)
			h.resign()
		}
	}()
	err = h.run(ctx, work)
	succeeded = err == nil
	return err
}

// Close cancels the work of the leadership, and leaves the election when its blocks have returned. It waits for that
// as [Client.Close] does. Work outside a block must have ended before this call.
func (k *Candidate) Close() error {
	k.stop(closedPart("candidate"))
	k.mu.Lock()
	h := k.hold
	k.mu.Unlock()
	if h != nil {
		if h.forgetChecks(); !h.resign() && (isInBlock() || !h.awaitDrop(time.Now().Add(k.client.ttl))) {
			return nil
		}
	}
	<-k.done
	return nil
}
