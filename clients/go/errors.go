package synod

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Test for these errors with [errors.Is].
var (
	// ErrLockLost means that a lock or a leadership has ended without a release. Stop its work.
	ErrLockLost = errors.New("synod: the lock was lost")
	// ErrLockTimeout means that a lock or a leadership was not granted within its [Wait].
	ErrLockTimeout = errors.New("synod: the lock was not granted in time")
	// ErrLocateTimeout means that [Group.Locate] has found neither a local shard nor an owner in time.
	ErrLocateTimeout = errors.New("synod: the key was not located in time")
	// ErrReleased means that the program has released the hold.
	ErrReleased = errors.New("synod: the hold was released")
	// ErrShardMoved means that a [Shard] moves to another replica. It stays held until its work has returned.
	ErrShardMoved = errors.New("synod: the shard moves to another replica")
	// ErrNotLeader means that a [Candidate] does not lead.
	ErrNotLeader = errors.New("synod: this candidate does not lead")
	// ErrNotFound means that a key does not exist, an election has no leader, or a shard has no owner.
	ErrNotFound = errors.New("synod: not found")
	// ErrRevisionMismatch means that a key does not have the revision of [IfRevision], or that others have
	// always changed it before [Client.Update] or [Client.Transact] could.
	ErrRevisionMismatch = errors.New("synod: the key has another revision")
	// ErrRevisionCompacted means that the cluster no longer has the history of a revision. Read the current values,
	// and continue from there.
	ErrRevisionCompacted = errors.New("synod: the history of the revision is gone")
	// ErrClosed means that the client, or the candidate, registration or cache, was closed.
	ErrClosed = errors.New("synod: the client is closed")
)

// errLate marks an error for which the client itself has stopped waiting.
var errLate = errors.New("synod: no answer in time")

// errNotDue marks the answer that a job has no run for this client.
var errNotDue = errors.New("synod: no run is due")

// isLate does not unwrap further, because the loss of an enclosing hold can have the same cause.
func isLate(err error) bool { return errors.Unwrap(err) == errLate }

// Error describes a failed call, or the loss of a hold.
type Error struct {
	// Code is the kind of the error.
	Code codes.Code
	// Reason is a constant such as NAME_INVALID, NO_LEADER or BROKEN.
	Reason string
	// Message says what happened, and what to do.
	Message string
	// MaybeApplied is true if a write may have taken effect. Read the key before you write it again.
	MaybeApplied bool

	cause     error
	temporary bool // whatever its code and reason are
}

func (e *Error) Error() string { return "synod: " + e.Message }

// Unwrap returns one of the errors of this package or of the context, if one applies.
func (e *Error) Unwrap() error { return e.cause }

// isTemporary reports whether a later attempt, perhaps in a new session, can succeed without anybody's help.
func (e *Error) isTemporary() bool {
	switch e.Reason {
	case "SIDECAR_UNAVAILABLE", "DEADLINE_EXCEEDED", "CONNECTION_LIMIT", "OVERLOADED", "TOO_MANY_OUTSTANDING",
		"SESSION_EXPIRED", "SESSION_CLOSED", "SESSION_NOT_FOUND", "SESSION_NOT_ATTACHED", "CLAIM_LOST":
		return true
	}
	return e.temporary || e.Code == codes.Unavailable
}

// isFinal reports whether a job or a replica should give up, because it is invalid, not allowed, or not supported.
func (e *Error) isFinal() bool {
	return e.Code == codes.InvalidArgument || e.Code == codes.PermissionDenied || e.Code == codes.Unimplemented
}

func (e *Error) asTemporary() *Error {
	return &Error{Code: e.Code, Reason: e.Reason, Message: e.Message, cause: e.cause, temporary: true}
}

// withMaybeApplied returns a copy, because several calls may share one error.
func (e *Error) withMaybeApplied(maybe bool) *Error {
	copied := *e
	copied.MaybeApplied = maybe
	return &copied
}

// isChange reports whether another write has ended the hold of a key, which was therefore stored.
func (e *Error) isChange() bool { return e.Reason == "REPLACED" || e.Reason == "DELETED" }

var causes = map[string]error{
	"LOCK_WAIT_TIMEOUT":   ErrLockTimeout,
	"JOB_NOT_DUE":         errNotDue,
	"FENCING_TOKEN_STALE": ErrLockLost,
	"REVISION_MISMATCH":   ErrRevisionMismatch,
	"REVISION_COMPACTED":  ErrRevisionCompacted,
}

// failure converts the error of a call with this context.
func (c *Client) failure(ctx context.Context, err error) *Error {
	var own *Error
	if errors.As(err, &own) {
		return own
	}
	s := status.Convert(err)
	if info := errorInfo(err); info != nil {
		c.reached.Store(true)
		return &Error{Code: s.Code(), Reason: info.Reason, Message: s.Message(), cause: causes[info.Reason],
			MaybeApplied: info.Metadata["maybe_applied"] == "true"}
	}
	if ctx.Err() == nil && s.Code() == codes.DeadlineExceeded {
		pause(ctx, retryDelay) // gRPC can notice the deadline before the context does
	}
	switch cause := context.Cause(ctx); {
	case errors.As(cause, &own):
		return own
	case errors.Is(cause, ErrClosed), cause == nil && context.Cause(c.life) == ErrClosed:
		return closed()
	case cause != nil:
		return &Error{Code: status.FromContextError(ctx.Err()).Code(), Reason: "CANCELLED",
			Message: cause.Error(), cause: errors.Join(ctx.Err(), cause)}
	case s.Code() == codes.ResourceExhausted:
		return &Error{Code: s.Code(), Reason: "REQUEST_TOO_LARGE",
			Message: "the message is too large; use a value of at most 1 MiB: " + s.Message()}
	case s.Code() == codes.Unimplemented:
		return &Error{Code: s.Code(), Reason: "UNIMPLEMENTED", Message: fmt.Sprintf(
			"the sidecar at %s does not support this request; check the port, and the version of Synod", c.endpoint)}
	case s.Code() == codes.Internal:
		return &Error{Code: s.Code(), Reason: "INTERNAL", Message: "gRPC could not make the call: " + s.Message()}
	case c.reached.Load():
		return &Error{Code: s.Code(), Reason: "SIDECAR_UNAVAILABLE", Message: fmt.Sprintf(
			"the connection to the sidecar at %s was lost; check its log, and try again: %s", c.endpoint, s.Message())}
	}
	return &Error{Code: s.Code(), Reason: "SIDECAR_UNAVAILABLE", Message: fmt.Sprintf(
		"the call to the sidecar at %s failed; check that it runs and that SYNOD_ENDPOINT names it, and try again: %s",
		c.endpoint, s.Message())}
}

func errorInfo(err error) *errdetails.ErrorInfo {
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			return info
		}
	}
	return nil
}

func badInput(reason, message string) *Error {
	return &Error{Code: codes.InvalidArgument, Reason: reason, Message: message}
}

// startsOver makes the end of the history a temporary error, for an attempt that begins with the current values.
func (c *Client) startsOver(ctx context.Context, err error) error {
	if err != nil {
		if failure := c.failure(ctx, err); errors.Is(failure, ErrRevisionCompacted) {
			return failure.asTemporary()
		}
	}
	return err
}

func closed() *Error { return closedPart("client") }

func closedPart(kind string) *Error {
	return &Error{Code: codes.Canceled, Reason: "CLOSED", cause: ErrClosed,
		Message: "the " + kind + " is closed; create another one"}
}

func (c *Client) silent() *Error {
	return &Error{Code: codes.Unavailable, Reason: "SIDECAR_UNAVAILABLE", cause: errLate,
		Message: "the sidecar at " + c.endpoint + " has not answered in time; check its log and its quorum, and try again"}
}
