package synod

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// A HoldOption changes how a lock or a leadership is requested.
type HoldOption func(*pb.HoldRequest_Hold)

// Wait limits the time in the queue; 0 tries once. After that, the error is [ErrLockTimeout]. Without this
// option, only the context limits the wait, which outlasts restarts of the sidecar and a lost quorum. If those
// prevent an answer, the call fails at most 2 s after d, or for 0 after the [Timeout] of the client.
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
func Proclaim(value []byte) HoldOption {
	value = bytes.Clone(value)
	return func(h *pb.HoldRequest_Hold) { h.Value = value }
}

// Lock waits for a lock. The context only limits the wait: the hold lasts until it is released or lost.
// Locks are not reentrant, so two calls of one client exclude each other.
func (c *Client) Lock(ctx context.Context, name string, options ...HoldOption) (*Hold, error) {
	request := &pb.HoldRequest_Hold{Target: &pb.HoldRequest_Hold_Lock{Lock: name}}
	return c.hold(ctx, request, options)
}

// Lead waits until this client leads an election. The context only limits the wait.
func (c *Client) Lead(ctx context.Context, name string, options ...HoldOption) (*Hold, error) {
	request := &pb.HoldRequest_Hold{Target: &pb.HoldRequest_Hold_Election{Election: name}}
	return c.hold(ctx, request, options)
}

// hold claims in one session after the other, until it is granted.
func (c *Client) hold(ctx context.Context, request *pb.HoldRequest_Hold, options []HoldOption) (h *Hold, err error) {
	if err := applyOptions(options, request, "an option of the hold"); err != nil {
		return nil, err
	}
	// gRPC would end the whole stream for such a message.
	if name := nameOf(request); !utf8.ValidString(name) || len(name)+len(request.Value) > 1<<20 {
		return nil, &Error{Code: codes.InvalidArgument, Reason: "ARGUMENT_INVALID",
			Message: "the name or value is invalid; use a name of at most 256 characters of [A-Za-z0-9._/-], and a value of at most 4 KiB"}
	}
	if text := request.GetJob().GetSchedule() + " " + request.GetJob().GetZone(); !utf8.ValidString(text) || len(text) > 1<<10 {
		return nil, &Error{Code: codes.InvalidArgument, Reason: "ARGUMENT_INVALID",
			Message: "the schedule or zone is invalid; use at most 1 KiB of UTF-8"}
	}
	if err := c.awaitAgent(ctx); err != nil {
		return nil, err
	}
	began, wait := time.Now(), unlimited
	if request.Wait != nil {
		wait = min(request.Wait.AsDuration(), unlimited)
	}
	limit := wait
	if request.GetJob() != nil && wait != unlimited {
		limit += c.callLimit() // a run that is given up just after its grant may find no other replica
	}
	ctx, cancel := c.limited(ctx, limit)
	defer cancel()
	wasBusy, mayBeStored := false, false
	attempt := func(token string) (err error) {
		s, err := c.open(ctx, token)
		if err != nil {
			return err
		}
		next := proto.CloneOf(request) // the previous stream may still be sending its copy
		next.BearerToken = strings.ToValidUTF8(token, "?")
		if wait != unlimited {
			next.Wait = durationpb.New(max(0, wait-time.Since(began).Truncate(time.Millisecond)))
		}
		h, err = s.awaitGrant(ctx, next)
		if maybeApplied(err) { // a key may be stored twice, so the attempts continue
			mayBeStored, err = true, c.failure(ctx, err).withMaybeApplied(false)
		}
		var refusal *Error
		if !wasBusy && errors.As(err, &refusal) && refusal.Code == codes.ResourceExhausted && refusal.isTemporary() {
			wasBusy = true
			if request.GetJob() != nil {
				c.log().Error("synod: the job does not run, and keeps trying", "job", nameOf(request), "error", err)
			} else if request.GetGroup() != nil {
				c.logIdleReplica(nameOf(request), err)
			}
		}
		return err
	}
	if !c.claims.inTurn(ctx, request, wait, func() { err = c.retry(ctx, wait, attempt) }) {
		return nil, c.whyNoTurn(ctx, nameOf(request), wait)
	}
	if err != nil && mayBeStored {
		return nil, c.failure(ctx, err).withMaybeApplied(true)
	}
	return h, err
}

func nameOf(request *pb.HoldRequest_Hold) string {
	return request.GetLock() + request.GetElection() + request.GetJob().GetName() +
		request.GetGroup().GetName() + request.GetShardOf() + request.GetKey() +
		strings.Join(request.GetLocks().GetNames(), ",")
}

// whyNoTurn returns the error of a call that has ended in the queue of the client.
func (c *Client) whyNoTurn(ctx context.Context, name string, wait time.Duration) *Error {
	if ctx.Err() != nil && !isLate(context.Cause(ctx)) {
		return c.failure(ctx, ctx.Err())
	}
	if outage := c.outage.Load(); outage != nil {
		return outage
	}
	if s := c.session.Load(); ctx.Err() != nil || s == nil || s.isSilent() {
		return c.silent()
	}
	return &Error{Code: codes.DeadlineExceeded, Reason: "LOCK_WAIT_TIMEOUT", cause: ErrLockTimeout,
		Message: fmt.Sprintf("%s was not granted within %v; wait longer, or try again later", name, wait)}
}

// awaitGrant makes one claim, and drops it unless the caller gets the hold. After it has dropped a place in a group,
// it waits for the sidecar's answer, even if the context has ended.
func (s *session) awaitGrant(ctx context.Context, request *pb.HoldRequest_Hold) (_ *Hold, err error) {
	h := newHold(ctx, s, request)
	if s.locked(func() { err = s.claim(h, request) }); err != nil {
		return nil, err
	}
	select {
	case <-h.granted:
	case <-h.ctx.Done():
	case <-ctx.Done():
	}
	var end *Error
	isEnded := errors.As(context.Cause(h.ctx), &end) && isClosed(h.gone)
	wasChanged := h.isKey && isEnded && end.isChange()
	if err = cmp.Or(ctx.Err(), context.Cause(h.ctx)); err == nil || wasChanged && isClosed(h.granted) {
		return h, nil
	}
	s.locked(func() { s.drop(h) })
	if h.isPlace {
		h.awaitEnd(h.session.client.ttl) // others may see the replica before its grant arrives here
	}
	if isLate(context.Cause(ctx)) && !s.isSilent() {
		err = &Error{Code: codes.Unavailable, Reason: "NO_LEADER", cause: errLate,
			Message: "the sidecar answers, but its cluster has not decided in time; check that it has a quorum, and try again"}
	}
	if wasChanged || h.isKey && !isEnded {
		err = s.client.failure(ctx, err).withMaybeApplied(true)
	}
	return nil, err
}
