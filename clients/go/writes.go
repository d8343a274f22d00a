package synod

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"

	"google.golang.org/grpc/status"
)

// writes counts the writes of a hold. A write belongs to a hold if it has the context of the hold or of one of its
// blocks, or if the hold is its fence.
type writes struct{ running, stored, unknown atomic.Int64 }

// writeCounts has the ended writes of a hold at one moment.
type writeCounts struct{ stored, unknown int64 }

func (w *writes) counts() writeCounts { return writeCounts{w.stored.Load(), w.unknown.Load()} }

// writesKey finds the counters of all enclosing holds in a context.
type writesKey struct{}

func writesOf(ctx context.Context) []*writes {
	all, _ := ctx.Value(writesKey{}).([]*writes)
	return all
}

func withWritesOf(ctx context.Context, holds ...*Hold) context.Context {
	for _, h := range holds {
		ctx = context.WithValue(ctx, writesKey{}, append(slices.Clip(writesOf(ctx)), &h.writes))
	}
	return ctx
}

// counted runs a write, and returns its error.
func counted(ctx context.Context, write func() error) error {
	all := writesOf(ctx)
	for _, w := range all {
		w.running.Add(1)
	}
	err := write()
	for _, w := range all {
		if err == nil {
			w.stored.Add(1)
		} else if maybeApplied(err) {
			w.unknown.Add(1)
		}
		w.running.Add(-1)
	}
	return err
}

func maybeApplied(err error) bool {
	var failure *Error
	return errors.As(err, &failure) && failure.MaybeApplied
}

// explain gives MaybeApplied to a loss or a close that ends a block, if the block may have written. If the program
// itself has ended the context, only an unknown outcome counts, because programs compare that error with ==.
func (w *writes) explain(ctx context.Context, err error, before writeCounts) error {
	isRunning, after := w.running.Load() > 0, w.counts()
	isUnknown, isLoss := isRunning || after.unknown > before.unknown, errors.Is(err, ErrLockLost) || errors.Is(err, ErrClosed)
	mayHaveWritten := isUnknown && (isLoss || ctx.Err() != nil) || isLoss && after.stored > before.stored
	if err == nil || maybeApplied(err) || !mayHaveWritten {
		return err
	}
	first := &Error{Code: status.FromContextError(ctx.Err()).Code(), Reason: "CANCELLED"}
	errors.As(errors.Join(err, context.Cause(ctx)), &first)
	return &Error{Code: first.Code, Reason: first.Reason, MaybeApplied: true, cause: err,
		Message: strings.TrimPrefix(err.Error(), "synod: ") + "; a write of this work may have been applied"}
}
