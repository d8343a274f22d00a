package synod

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/types/known/durationpb"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// Hold is a granted lock or leadership. A loss is final: ask again to get a new hold with a new token.
type Hold struct {
	session *session
	id      int64
	kind    pb.ClaimKind
	name    string
	ctx     context.Context
	cancel  context.CancelCauseFunc
	granted chan struct{} // closed when it is handed out
	gone    chan struct{} // closed when the sidecar has ended it

	// These need the mutex of the session until the hold is handed out.
	token     int64
	handedOut bool
}

// A HoldOption changes how a lock or a leadership is requested.
type HoldOption func(*pb.HoldRequest_Hold)

// Wait limits the time in the queue; 0 tries once. After that, the error is [ErrLockTimeout]. Without this
// option, only the context limits the wait. If the sidecar does not answer, the call fails after d and the
// [Timeout] of the client, which counts as at least 1 s.
func Wait(d time.Duration) HoldOption {
	return func(h *pb.HoldRequest_Hold) { h.Wait = durationpb.New(max(d, 0)) }
}

// Shared holds a lock together with other shared holders, but never with an exclusive one.
func Shared() HoldOption { return func(h *pb.HoldRequest_Hold) { h.Shared = true } }

// Permits makes the lock a semaphore with 1 to 65,536 permits, and holds one of them.
func Permits(count int) HoldOption {
	if count < 1 || count > math.MaxInt32 {
		count = -1 // the sidecar refuses it, and would treat 0 as an exclusive lock
	}
	return func(h *pb.HoldRequest_Hold) { h.Permits = int32(count) }
}

// Proclaim sets the value of a leader, such as its address, which [Client.Leader] returns; at most 4 KiB.
func Proclaim(value []byte) HoldOption { return func(h *pb.HoldRequest_Hold) { h.Value = value } }

// Lock waits for a lock. The context only limits the wait: the hold lasts until it is released or lost.
// Locks are not reentrant, so two calls of one client exclude each other.
func (c *Client) Lock(ctx context.Context, name string, options ...HoldOption) (*Hold, error) {
	request := &pb.HoldRequest_Hold{Target: &pb.HoldRequest_Hold_Lock{Lock: name}}
	return c.hold(ctx, &Hold{kind: pb.ClaimKind_CLAIM_KIND_LOCK, name: name}, request, options)
}

// Lead waits until this client leads an election. The context only limits the wait.
func (c *Client) Lead(ctx context.Context, name string, options ...HoldOption) (*Hold, error) {
	request := &pb.HoldRequest_Hold{Target: &pb.HoldRequest_Hold_Election{Election: name}}
	return c.hold(ctx, &Hold{kind: pb.ClaimKind_CLAIM_KIND_ELECTION, name: name}, request, options)
}

// WithLock runs work under a lock, and releases the lock when work has returned. A loss cancels the context
// of work, and the error then is [ErrLockLost], joined with the error of work.
func (c *Client) WithLock(ctx context.Context, name string, work func(context.Context, *Hold) error,
	options ...HoldOption) (err error) {
	h, err := c.Lock(ctx, name, options...)
	if err != nil {
		return err
	}
	defer func() {
		if loss := h.Release(); loss != nil && !errors.Is(err, loss) {
			err = errors.Join(err, loss)
		}
	}()
	workCtx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(h.ctx, func() { cancel(context.Cause(h.ctx)) })()
	return work(workCtx, h)
}

func (c *Client) hold(ctx context.Context, h *Hold, request *pb.HoldRequest_Hold, options []HoldOption) (*Hold, error) {
	for _, option := range options {
		option(request)
	}
	// gRPC would end the whole stream for such a message.
	if !utf8.ValidString(h.name) || len(h.name)+len(request.Value) > 1<<20 {
		return nil, &Error{Code: codes.InvalidArgument, Reason: "ARGUMENT_INVALID",
			Message: "the name or value is invalid; use a name of at most 256 characters of [A-Za-z0-9._/-], and a value of at most 4 KiB"}
	}
	if ctx.Err() != nil {
		return nil, c.failure(ctx, ctx.Err())
	}
	s, err := c.open(ctx)
	if err != nil {
		return nil, err
	}
	if request.BearerToken, err = c.token(); err != nil {
		return nil, err
	}
	request.BearerToken = strings.ToValidUTF8(request.BearerToken, "?")
	h.session, h.granted, h.gone = s, make(chan struct{}), make(chan struct{})
	h.ctx, h.cancel = context.WithCancelCause(context.WithoutCancel(ctx))
	s.locked(func() {
		if s.err != nil {
			h.cancel(s.err)
			return
		}
		s.lastID++
		h.id, request.Id, s.holds[s.lastID] = s.lastID, s.lastID, h
		s.send(&pb.HoldRequest{Message: &pb.HoldRequest_Hold_{Hold: request}})
	})
	var silence <-chan time.Time
	// The sum is negative if it overflows.
	if limit := request.Wait.AsDuration() + max(c.timeout, time.Second); request.Wait != nil && limit > 0 {
		silence = time.After(limit)
	}
	select {
	case <-h.granted:
		return h, nil
	case <-silence:
		s.locked(func() { s.drop(h, ErrReleased) })
		return nil, c.silent()
	case <-h.ctx.Done():
		return nil, context.Cause(h.ctx)
	case <-ctx.Done():
		s.locked(func() { s.drop(h, ErrReleased) })
		return nil, c.failure(ctx, ctx.Err())
	}
}

// Token returns the fencing token, which is greater than that of every earlier holder. Send it with each
// write that the hold protects.
func (h *Hold) Token() int64 { return h.token }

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

// Release frees the hold for others. It returns [ErrLockLost] if the hold was lost before, and otherwise nil,
// also when it is called again. If the cluster does not confirm the release within seconds, the sidecar
// completes it later.
func (h *Hold) Release() error {
	s := h.session
	var guaranteed time.Duration
	s.locked(func() {
		s.check()
		s.drop(h, ErrReleased)
		guaranteed = time.Until(s.until)
	})
	if cause := context.Cause(h.ctx); cause != ErrReleased {
		return cause
	}
	select {
	case <-h.gone:
	case <-time.After(min(guaranteed, patience)):
	}
	return nil
}

func (h *Hold) loss(why *Error) *Error {
	message := why.Message
	if !strings.Contains(message, h.name+" was lost") {
		message = fmt.Sprintf("%s was lost (%s), so stop its work: %s", h.name, why.Reason, message)
	}
	return &Error{Code: why.Code, Reason: why.Reason, Message: message, cause: errors.Join(ErrLockLost, why.cause)}
}
