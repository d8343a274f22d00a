package synod

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// pongDelayMax is the delay of a pong after which an error blames the sidecar, and not its cluster.
const pongDelayMax = 400 * time.Millisecond

// session is the state of one stream of Hold. When it ends, all its holds are lost, and the session is resumed
// until their work has ended.
type session struct {
	client  *Client
	conn    *grpc.ClientConn // of the stream
	wake    chan struct{}    // has an element when the outbox may have one
	opened  chan struct{}
	life    context.Context // ends with the reason why the client has given the stream up
	stop    context.CancelCauseFunc
	idle    context.Context // ends when no work runs under its holds, and none can start
	setIdle context.CancelFunc
	done    chan struct{} // closed when the client has closed the session, or has given that up

	stopped    context.Context // ends when Close has no more work to wait for
	setStopped context.CancelFunc
	workEnded  chan struct{} // has an element when the kept tokens may have changed
	reporting  sync.Mutex    // reports of stuck work take turns, so that they do not crowd the connection

	// Only run uses these two.
	secret    []byte
	witnesses witnesses

	mu      sync.Mutex
	number  int64
	key     int64 // secret
	outbox  []*pb.HoldRequest
	holds   map[int64]*Hold
	lastID  int64
	expiry  *time.Timer
	closing bool // whether the client is closed

	renewed       chan struct{}                  // closed and replaced when the guarantee has grown
	registrations map[int64]*registrationRequest // after a loss, those whose keys its end may delete

	guarantee guarantee
}

func newSession(c *Client) *session {
	s := &session{client: c, wake: make(chan struct{}, 1), opened: make(chan struct{}), holds: map[int64]*Hold{}}
	s.guarantee, s.renewed, s.registrations = newGuarantee(c.ttl), make(chan struct{}), map[int64]*registrationRequest{}
	s.life, s.stop = context.WithCancelCause(context.Background())
	s.idle, s.setIdle = context.WithCancel(context.Background())
	s.stopped, s.setStopped = context.WithCancel(s.idle)
	s.done, s.workEnded = make(chan struct{}), make(chan struct{}, 1)
	s.expiry = time.AfterFunc(unlimited, func() { s.locked(s.check) })
	return s
}

func (s *session) locked(step func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	step()
}

func (s *session) pingInterval() time.Duration { return min(s.client.ttl/10, time.Second) }

func (s *session) isSilent() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	pings := s.guarantee.pings
	return s.guarantee.answered == 0 || len(pings) > 0 && time.Since(pings[0].steady) > pongDelayMax
}

func (s *session) isGuaranteed() (is bool) {
	s.locked(func() { is = s.life.Err() == nil && s.guaranteedFor() > 0 })
	return is
}

func (s *session) awaitGuarantee(ctx context.Context) error {
	for {
		var renewed chan struct{}
		if s.locked(func() { renewed = s.renewed }); s.isGuaranteed() {
			return nil
		}
		select {
		case <-renewed:
		case <-s.life.Done():
			return context.Cause(s.life)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// awaitConfirmation waits until the sidecar has confirmed a drop, for as long as an answer can be expected.
func (s *session) awaitConfirmation(gone <-chan struct{}) {
	var guaranteed time.Duration
	s.locked(func() { guaranteed = s.guaranteedFor() })
	s.awaitEnd(gone, min(guaranteed, s.client.callLimit(), patience))
}

// awaitEnd waits until the sidecar has ended a hold, the session is over, or the limit has passed.
func (s *session) awaitEnd(gone <-chan struct{}, limit time.Duration) {
	select {
	case <-gone:
	case <-s.life.Done():
	case <-time.After(limit):
	}
}

// The following methods need the mutex.

func (s *session) send(request *pb.HoldRequest) {
	s.outbox = append(s.outbox, request)
	notify(s.wake)
}

// claim asks for a hold, unless the session accepts no more.
func (s *session) claim(h *Hold, request *pb.HoldRequest_Hold) error {
	if s.closing {
		return closed()
	}
	if s.life.Err() != nil {
		return context.Cause(s.life)
	}
	request.JobControl = h.isJob
	s.lastID++
	h.id, request.Id, s.holds[s.lastID] = s.lastID, s.lastID, h
	s.send(&pb.HoldRequest{Message: &pb.HoldRequest_Hold_{Hold: request}})
	return nil
}

func (s *session) ping() {
	s.check() // the timer does not count the time in which the machine slept
	if s.life.Err() != nil {
		return
	}
	silence := time.Duration(len(s.guarantee.pings)) * s.pingInterval()
	if silence > patience && !s.isInUse() || silence > s.client.ttl+patience {
		s.end(s.client.silent())
		return
	}
	ping := &pb.HoldRequest_Ping{Sequence: s.guarantee.ping(now())}
	s.send(&pb.HoldRequest{Message: &pb.HoldRequest_Ping_{Ping: ping}})
}

func (s *session) handle(response *pb.HoldResponse) {
	if s.life.Err() != nil {
		return
	}
	if pong := response.GetPong(); pong != nil {
		s.pong(pong)
	} else if h := s.holds[response.GetGranted().GetId()]; h != nil {
		h.grant, h.token = response.GetGranted(), response.GetGranted().GetFencingToken()
		h.name = cmp.Or(h.grant.Lock, h.name)
		s.handOut(h)
	} else if h := s.holds[response.GetStop().GetId()]; h != nil {
		why := &Error{Code: codes.Aborted, Reason: response.GetStop().Reason, Message: response.GetStop().Message}
		s.stopWork(h, why)
	} else if response.GetWake() != nil {
		s.send(&pb.HoldRequest{Message: &pb.HoldRequest_Awake_{Awake: &pb.HoldRequest_Awake{}}})
	} else if warning := response.GetWarning(); warning != nil {
		go s.client.log().Warn("synod: " + warning.Message)
	} else if h := s.holds[response.GetEnded().GetId()]; h != nil && !isClosed(h.gone) {
		s.forget(h, endOf(response.GetEnded()))
	} else if q := s.registrations[response.GetRegistered().GetId()]; q != nil {
		q.reported(response.GetRegistered())
	} else if q := s.registrations[response.GetEnded().GetId()]; q != nil {
		q.ended(endOf(response.GetEnded()), false)
	}
}

func endOf(ended *pb.HoldResponse_Ended) *Error {
	failure := &Error{Reason: ended.Reason, Message: ended.Message, cause: causes[ended.Reason]}
	if failure.Code.UnmarshalJSON([]byte(`"`+ended.Code+`"`)) != nil {
		failure.Code = codes.Unknown
	}
	return failure
}

func (s *session) stopWork(h *Hold, why *Error) {
	if h.isShard {
		h.signalMove(why)
		s.expectEnd(h)
	}
	if !h.handedOut {
		h.signal(why)
	} else if !h.isShard {
		s.lose(h, h.loss(why))
	}
}

func (s *session) pong(pong *pb.HoldResponse_Pong) {
	s.check() // a loss is final, even if this pong would hide it
	if s.guarantee.pong(pong.Sequence, pong.GuaranteedFor.AsDuration()) {
		s.expiry.Reset(time.Until(s.guarantee.until.steady))
		close(s.renewed)
		s.renewed = make(chan struct{})
	}
	for _, h := range s.holds {
		s.handOut(h)
	}
}

func (s *session) guaranteedFor() time.Duration { return s.guarantee.left(now()) }

func (s *session) handOut(h *Hold) {
	if h.token != 0 && !h.handedOut && h.ctx.Err() == nil && s.guaranteedFor() > 0 {
		h.handedOut = true
		close(h.granted)
	}
}

// check ends the granted holds if the guarantee has ended. Waiting holds keep their places.
func (s *session) check() {
	if s.guaranteedFor() > 0 {
		return
	}
	for _, h := range s.holds {
		if h.handedOut && h.ctx.Err() == nil {
			s.lose(h, h.loss(&Error{Code: codes.Unavailable, Reason: "GUARANTEE_ENDED",
				Message: "the sidecar has not confirmed the session in time"}))
		}
	}
}

// lose signals a loss. The claim stays, so that no rival starts while the work is stopping.
func (s *session) lose(h *Hold, loss *Error) {
	if h.ctx.Err() == nil {
		h.signal(loss)
		s.expectEnd(h)
		if !s.closing && !h.isShard {
			go s.client.log().Warn("synod: a hold was lost", "name", h.name, "fencing_token", h.token, "error", loss)
		}
	}
}

// drop ends a hold here first, and then asks the sidecar to free it.
func (s *session) drop(h *Hold) {
	if h.isDropped() {
		return
	}
	h.signal(ErrReleased)
	close(h.dropped)
	if h.overdue != nil {
		h.overdue.Stop()
	}
	if s.life.Err() != nil || isClosed(h.gone) {
		delete(s.holds, h.id)
		notify(s.workEnded)
	} else {
		drop := &pb.HoldRequest_Drop{Id: h.id}
		if h.isJob || h.isShard {
			drop.Outcome, drop.Error = h.outcome, h.failure
		}
		if h.isJob {
			drop.Graceful = h.outcome == pb.JobOutcome_JOB_OUTCOME_LOST &&
				(h.cancelled || errors.Is(context.Cause(h.ctx), ErrClosed))
			time.AfterFunc(patience, func() { s.locked(func() { delete(s.holds, h.id); s.checkIdle() }) })
		}
		s.send(&pb.HoldRequest{Message: &pb.HoldRequest_Drop_{Drop: drop}})
	}
	s.checkIdle()
}

// forget handles the last message about a hold, which explains a loss itself.
func (s *session) forget(h *Hold, why *Error) {
	close(h.gone)
	switch {
	case h.isDropped():
		if h.isJob && h.handedOut && why.Reason != "DROPPED" {
			go s.client.log().Warn("synod: the outcome of a run was not recorded", "job", h.name, "error", why)
		}
		delete(s.holds, h.id)
		s.checkIdle()
	case h.handedOut:
		why.cause = errors.Join(ErrLockLost, why.cause)
		s.lose(h, why)
	default:
		h.signal(why)
	}
}

// end gives the stream up.
func (s *session) end(why *Error) {
	if s.life.Err() == nil {
		if why.isTemporary() && !s.closing {
			s.client.noteOutage(why)
		}
		s.stop(why)
		s.expiry.Stop()
		for _, q := range s.registrations {
			q.ended(why, true)
		}
		s.signalAll(why)
	}
}

func (s *session) signalAll(why *Error) {
	for _, h := range s.holds {
		if h.handedOut {
			s.lose(h, h.loss(why))
		} else {
			h.signal(why)
		}
	}
	s.checkIdle()
}
