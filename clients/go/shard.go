package synod

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// Shard is one shard of a [Group]. A move ends only the context of its work. The hold stays valid until the work
// has returned, so use [Hold.Context] and [WhileHeld] to store the position. [Hold.Release] has no effect.
type Shard struct{ *Hold }

// Number returns the number of the shard, from 0.
func (s *Shard) Number() int { return int(s.grant.Shard) }

// LockName returns the name of the lock of the shard, for a fence in another process.
func (s *Shard) LockName() string { return s.name }

// Moving reports whether the work was signalled because of a move, and the shard is still held.
func (s *Shard) Moving() (moving bool) {
	s.session.locked(func() { moving = s.move != nil })
	return moving && s.Held()
}

// signalMove cancels the work of a shard, and leaves its hold valid. It needs the mutex.
func (h *Hold) signalMove(why *Error) {
	why.cause = ErrShardMoved
	h.move = why
	for b := range h.blocks {
		b.cancel(why)
	}
}

// perform runs work as a block, and sets the outcome for the drop.
func (s *Shard) perform(ctx context.Context, work func(context.Context, *Shard) error) {
	_ = s.run(ctx, func(ctx context.Context, _ *Hold) error {
		err := errors.New("the work has ended its goroutine")
		defer func() {
			// No caller could recover, and one bad shard would end each replica to which it moves.
			if panicked := recover(); panicked != nil {
				err = fmt.Errorf("panic: %v\n%s", panicked, debug.Stack())
			}
			s.conclude(ctx, err)
		}()
		err = work(ctx, s)
		return nil
	})
}

func (s *Shard) conclude(ctx context.Context, err error) {
	hasFailed := err != nil && !reportsSignal(ctx, err)
	if hasFailed {
		s.session.client.log().Error("synod: the work of a shard failed", "shard", s.name, "error", err)
	}
	failure := strings.ToValidUTF8(fmt.Sprintf("%.200v", err), "?")
	if s.Held() {
		s.session.locked(func() {
			if s.outcome = pb.JobOutcome_JOB_OUTCOME_SUCCEEDED; hasFailed {
				s.outcome, s.failure = pb.JobOutcome_JOB_OUTCOME_FAILED, failure
			}
		})
	}
}

// reportsSignal is true for an error that only says that the context of the work has ended.
func reportsSignal(ctx context.Context, err error) bool {
	return ctx.Err() != nil && (errors.Is(err, context.Canceled) || errors.Is(err, ErrShardMoved) ||
		errors.Is(err, ErrLockLost) || status.Code(err) == codes.Canceled)
}
