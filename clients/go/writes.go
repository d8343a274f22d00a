package synod

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"

	"google.golang.org/grpc/status"
)

// writes counts the writes of a hold whose outcome the program may not know. A write belongs to a hold if it has
// the context of the hold or of one of its blocks, or if the hold is its fence.
type writes struct{ running, unknown atomic.Int64 }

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
		if maybeApplied(err) {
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

// explain gives MaybeApplied to the error of an interrupted block, whose work may have dropped the error of its
// write. unknownBefore is the count from the beginning of the block.
func (w *writes) explain(ctx context.Context, err error, unknownBefore int64) error {
	if err == nil || maybeApplied(err) || w.running.Load() == 0 && w.unknown.Load() == unknownBefore {
		return err
	}
	first := &Error{Code: status.FromContextError(ctx.Err()).Code(), Reason: "CANCELLED"}
	errors.As(errors.Join(err, context.Cause(ctx)), &first)
	return &Error{Code: first.Code, Reason: first.Reason, MaybeApplied: true, cause: err,
		Message: strings.TrimPrefix(err.Error(), "synod: ") + "; a write of this work may have been applied"}
}
