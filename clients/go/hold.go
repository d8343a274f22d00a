package synod

import (
	"context"
	"errors"
	"fmt"
	"time"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// Grant has the methods that a [Hold], a [LockSet] and a [BoundKey] share. They are described at [Hold].
type Grant interface {
	Context() context.Context
	Held() bool
	EnsureHeld() error
	GuaranteedFor() time.Duration
	Release() error

	own() *Hold
}

// Hold is a granted lock or leadership. A loss is final: ask again to get a new hold with a new token.
type Hold struct {
	session *session
	id      int64
	kind    pb.ClaimKind
	name    string
	isJob   bool
	isShard bool
	isKey   bool
	isPlace bool // in a group
	ctx     context.Context
	cancel  context.CancelCauseFunc
	granted chan struct{} // closed when it is handed out
	dropped chan struct{} // closed when the client has given its claim up
	gone    chan struct{} // closed when the sidecar has ended it

	finishWithin time.Duration // of a job
	writes       writes

	// These need the mutex of the session. The token and the name do not change after the hold is handed out.
	token     int64
	grant     *pb.HoldResponse_Granted
	outcome   pb.JobOutcome // what the drop of a job or a shard says, like the next two
	failure   string
	cancelled bool
	finished  bool // see [Run.MarkFinished]
	handedOut bool
	move      error // why the work of a shard must end, although its hold is valid
	blocks    map[*block]struct{}
	unwanted  bool        // it is dropped when its work ends
	overdue   *time.Timer // reports its work as stuck

	// These need the mutex too, and are about work outside a block.
	ofCandidate bool      // no release is expected
	exposed     bool      // the program has this hold, whose context counts as a check until it ends
	checked     time.Time // when the program was last told that it leads; zero after it has ended that work
	kept        bool      // the program relied on it when the client was closed, so no timer drops it
}

func newHold(ctx context.Context, s *session, request *pb.HoldRequest_Hold) *Hold {
	h := &Hold{session: s, kind: pb.ClaimKind_CLAIM_KIND_LOCK, name: nameOf(request), blocks: map[*block]struct{}{},
		granted: make(chan struct{}), dropped: make(chan struct{}), gone: make(chan struct{})}
	if request.GetElection() != "" {
		h.kind = pb.ClaimKind_CLAIM_KIND_ELECTION
	}
	h.isJob, h.outcome = request.GetJob() != nil, pb.JobOutcome_JOB_OUTCOME_NOT_STARTED
	h.isShard, h.isKey, h.isPlace = request.GetShardOf() != "", request.GetKey() != "", request.GetGroup() != nil
	h.finishWithin = request.GetJob().GetFinishWithin().AsDuration()
	h.ctx, h.cancel = context.WithCancelCause(withWritesOf(context.WithoutCancel(ctx), h))
	return h
}

// Token returns the fencing token, which is greater than that of every earlier holder. Send it with each
// write that the hold protects.
func (h *Hold) Token() int64 { return h.token }

// Fence returns the token with the name of its lock or election, for [WhileValid] in another process.
func (h *Hold) Fence() Fence {
	return Fence{Name: h.name, Token: h.token, Election: h.kind == pb.ClaimKind_CLAIM_KIND_ELECTION}
}

func (h *Hold) own() *Hold { return h }

// Context ends when the hold is lost or released. Its [context.Cause] is then the error of [Hold.EnsureHeld].
func (h *Hold) Context() context.Context { return h.ctx }

// Held reports whether [Hold.EnsureHeld] returns nil.
func (h *Hold) Held() bool { return h.EnsureHeld() == nil }

// EnsureHeld returns nil while the hold is guaranteed, and then [ErrLockLost] or [ErrReleased]. It reads the
// clocks and makes no call. Use it before each side effect: after a pause of the process, the context may
// end a moment late.
func (h *Hold) EnsureHeld() error {
	h.session.locked(h.session.check)
	return context.Cause(h.ctx)
}

// GuaranteedFor returns how long the hold lasts if the sidecar answers no more; 0 after its end. Use it as the
// timeout of a write that cannot be fenced. It reads the clocks and makes no call.
func (h *Hold) GuaranteedFor() (left time.Duration) {
	h.session.locked(func() {
		left = h.session.guaranteedFor()
		if h.session.check(); h.ctx.Err() != nil {
			left = 0
		}
	})
	return left
}

// Release cancels the context of the hold, and frees it for others. Call it also after a loss or [Client.Close], when
// the work has stopped: until then, the client keeps others out if it can. If blocks run under the hold, it is freed
// when they have returned.
//
// It returns [ErrLockLost] if the hold was lost before, and otherwise nil, also when it is called again. If the
// cluster does not confirm the release within seconds, the sidecar completes it later.
//
// For a [Run] or a [Shard] it does nothing and returns nil. Those are released when their work returns, because the
// sidecar needs the outcome.
func (h *Hold) Release() error {
	if h.isJob || h.isShard {
		return nil
	}
	return h.release()
}

func (h *Hold) release() error {
	h.forgetChecks()
	h.resign()
	cause := context.Cause(h.ctx)
	if h.isDropped() && (cause == ErrReleased || h.isJob) { // the outcome of a lost run must be stored too
		h.awaitConfirmation()
	}
	if cause == ErrReleased {
		return nil
	}
	return cause
}

// resign gives the hold up when its work has ended, and reports whether that has happened already.
func (h *Hold) resign() bool {
	s := h.session
	s.locked(func() { s.check(); s.dropAfterWork(h) })
	return h.isDropped()
}

// noteCheck reports whether a leadership is held. If so, work may now run under it outside a block.
func (h *Hold) noteCheck(exposes bool) (isHeld bool) {
	h.session.locked(func() {
		if h.session.check(); h.ctx.Err() == nil {
			isHeld, h.checked, h.exposed = true, time.Now(), h.exposed || exposes
		}
	})
	return isHeld
}

// forgetChecks takes the word of the program that its work outside a block has ended.
func (h *Hold) forgetChecks() {
	h.session.locked(func() {
		h.session.check()
		h.signal(ErrReleased)
		h.checked, h.kept = time.Time{}, false
	})
}

func (h *Hold) awaitConfirmation() { h.session.awaitConfirmation(h.gone) }

// awaitDrop reports whether the work of the hold has ended in time.
func (h *Hold) awaitDrop(limit time.Time) bool {
	select {
	case <-h.dropped:
	case <-time.After(time.Until(limit)):
	}
	return h.isDropped()
}

func (h *Hold) awaitEnd(limit time.Duration) { h.session.awaitEnd(h.gone, limit) }

// signal cancels all contexts of the hold before it returns. The first cause stays. It needs the mutex.
func (h *Hold) signal(cause error) {
	if h.exposed && h.ctx.Err() == nil {
		h.checked = time.Now()
	}
	h.cancel(cause)
	for b := range h.blocks {
		b.cancel(cause)
	}
}

func (h *Hold) isDropped() bool { return isClosed(h.dropped) }

func isClosed(event <-chan struct{}) bool {
	select {
	case <-event:
		return true
	default:
		return false
	}
}

// notify fills a channel that has room for one element.
func notify(event chan<- struct{}) {
	select {
	case event <- struct{}{}:
	default:
	}
}

// loss returns the error for a hold that was lost with its session or its guarantee.
func (h *Hold) loss(why *Error) *Error {
	return &Error{Code: why.Code, Reason: why.Reason, cause: errors.Join(ErrLockLost, why.cause), temporary: why.temporary,
		Message: fmt.Sprintf("%s was lost (%s), so stop its work: %s", h.name, why.Reason, why.Message)}
}
