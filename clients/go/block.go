package synod

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"runtime"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// block is a function that runs under a hold. The client knows when its work ends, and waits for that.
type block struct{ cancel context.CancelCauseFunc }

// WithLock runs work under a lock, and releases the lock when work has returned or panicked. The context of
// work ends before that. A loss or [Client.Close] cancels it, and the error then is [ErrLockLost], joined with
// the error of work. That [Error] has MaybeApplied if any write of work has succeeded, is under way, or has an
// unknown outcome. The end of ctx also cancels the context of work, and does not release the lock.
func (c *Client) WithLock(ctx context.Context, name string, work func(context.Context, *Hold) error,
	options ...HoldOption) (err error) {
	if work == nil {
		return noFunction("WithLock")
	}
	h, err := c.Lock(ctx, name, options...)
	if err != nil {
		return err
	}
	defer func() { err = h.releaseAfter(err) }()
	return h.run(ctx, work)
}

// run runs work as a block, unless the hold has ended.
func (h *Hold) run(ctx context.Context, work func(context.Context, *Hold) error) (err error) {
	ctx, cancel := context.WithCancelCause(withWritesOf(ctx, h))
	s, b := h.session, &block{cancel}
	defer s.locked(func() {
		cancel(nil) // for goroutines that work has left behind
		delete(h.blocks, b)
		if h.unwanted {
			s.dropAfterWork(h)
		}
		s.checkIdle()
	})
	s.locked(func() {
		s.check()
		if err = cmp.Or(context.Cause(h.ctx), h.move); err == nil {
			h.blocks[b], h.outcome = struct{}{}, pb.JobOutcome_JOB_OUTCOME_LOST
		}
	})
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() {
		s.locked(func() {
			if !h.ofCandidate { // a leadership outlasts its blocks, so this one alone keeps nobody waiting
				s.expectEnd(h)
			}
		})
	})()
	before := h.writes.counts()
	err = work(ctx, h)
	return h.writes.explain(ctx, withLoss(err, h.EnsureHeld()), before)
}

// releaseAfter releases a hold after its only block, and adds a loss to the error of that block.
func (h *Hold) releaseAfter(err error) error {
	if end := h.release(); end != nil {
		return h.writes.explain(h.ctx, withLoss(err, end), writeCounts{})
	}
	return err
}

// withLoss adds the end of a hold to the error of its work, if it is a loss.
func withLoss(err, end error) error {
	if errors.Is(end, ErrLockLost) && !errors.Is(err, end) {
		return errors.Join(err, end)
	}
	return err
}

// isInBlock reports whether this goroutine runs a block, so that Close does not wait for its own caller. Close
// has no context, and goroutines have no identity, so only the stack can tell.
func isInBlock() bool {
	run := runtime.FuncForPC(reflect.ValueOf((*Hold).run).Pointer()).Name()
	callers := make([]uintptr, 1024)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for {
		if frame, more := frames.Next(); frame.Function == run || !more {
			return frame.Function == run
		}
	}
}
