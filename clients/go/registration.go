package synod

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"google.golang.org/grpc/codes"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

const (
	boundValueBytesMax = 4096
	// registeredSessionsMax limits the sessions that one registration keeps open. Earlier ones have probably expired.
	registeredSessionsMax = 8
)

// Registration is a key that the sidecar keeps bound to the session of its client. The client asks for it again in
// each new session.
//
// If another process registers the same key, the registration stands by until the key is free again.
type Registration struct {
	client     *Client
	key        string
	whileReady bool
	life       context.Context
	stop       context.CancelCauseFunc

	mu      sync.Mutex // is locked after that of a session
	data    []byte
	version int64 // of data
	// requests has one for each session that may have the key. The end of such a session would delete the key, so it
	// stays open until the next one has answered.
	requests  []*registrationRequest
	wasStored bool   // in any session
	answered  int64  // the latest version that has an answer
	refusal   *Error // that answer
	obstacle  *Error // why the latest attempt has failed
	changed   chan struct{}
}

// registrationRequest is the hold of a registration in one session.
type registrationRequest struct {
	*Registration
	session    *session
	id         int64
	sessionIDs []int64
	gone       chan struct{} // closed when the sidecar has ended it, or the session is lost
	isStored   bool          // needs the mutex of the registration, like the next one
	lacksKey   bool          // the sidecar has answered, and not stored the key
}

// Register stores a key that lasts until the registration or the client is closed, or the process dies. An outage of
// the whole cluster does not delete it. The context only limits this call.
func (c *Client) Register(ctx context.Context, key string, data []byte) (*Registration, error) {
	return c.register(ctx, key, data, false)
}

// RegisterWhileReady is [Client.Register] for a server. The key exists only while the pod is ready, and the call does
// not wait for that. The registration is closed when the context ends, so pass the one that ends at SIGTERM.
func (c *Client) RegisterWhileReady(ctx context.Context, key string, data []byte) (*Registration, error) {
	r, err := c.register(ctx, key, data, true)
	if err == nil {
		cancel := context.AfterFunc(ctx, func() { _ = r.Close() })
		context.AfterFunc(r.life, func() { cancel() })
	}
	return r, err
}

func (c *Client) register(ctx context.Context, key string, data []byte, whileReady bool) (*Registration, error) {
	if err := checkBoundSize(data); err != nil {
		return nil, err
	}
	if !utf8.ValidString(key) || len(key) > 1<<20 { // gRPC would end the whole stream
		return nil, invalid("the key is invalid; use at most 256 characters of [A-Za-z0-9._/-]")
	}
	if err := c.awaitAgent(ctx); err != nil {
		return nil, err
	}
	r := &Registration{client: c, key: key, whileReady: whileReady, data: bytes.Clone(data), version: 1,
		changed: make(chan struct{})}
	r.life, r.stop = c.bound(context.Background())
	ctx, cancel := c.limited(ctx, unlimited)
	defer cancel()
	err := counted(ctx, func() error {
		err := c.retry(ctx, unlimited, func(token string) error { return r.attempt(ctx, token) })
		if err == nil {
			return nil
		}
		return c.failure(ctx, err).withMaybeApplied(len(r.leave()) > 0)
	})
	if err != nil {
		return nil, err
	}
	return r, nil
}

func checkBoundSize(data []byte) error {
	if len(data) > boundValueBytesMax {
		return badInput("VALUE_TOO_LARGE", fmt.Sprintf("the value has %d bytes; allowed for a bound key: at most 4096", len(data)))
	}
	return nil
}

func (r *Registration) locked(step func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	step()
}

// attempt asks in one session, and waits for the first answer.
func (r *Registration) attempt(ctx context.Context, token string) error {
	request, err := r.ask(ctx, token)
	if err != nil {
		return err
	}
	if !r.await(ctx, func() bool { return r.answered > 0 || isClosed(request.gone) }) {
		return ctx.Err()
	}
	r.locked(func() {
		if r.answered == 0 {
			err = r.obstacle.withMaybeApplied(false)
		}
	})
	return err
}

func (r *Registration) ask(ctx context.Context, token string) (request *registrationRequest, err error) {
	s, err := r.client.open(ctx, token)
	if err == nil {
		err = s.awaitGuarantee(ctx)
	}
	if err != nil {
		return nil, err
	}
	r.release(registeredSessionsMax - 1)
	s.mu.Lock()
	defer s.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	if s.closing {
		return nil, closed()
	} else if err := cmp.Or(context.Cause(r.life), context.Cause(s.life)); err != nil {
		return nil, err
	}
	target := &pb.HoldRequest_Registration{Key: r.key, WhileReady: r.whileReady, Version: r.version, Continues: r.wasStored}
	for _, previous := range r.requests {
		target.PreviousSessions = append(target.PreviousSessions, previous.sessionIDs...)
	}
	s.lastID++
	request = &registrationRequest{Registration: r, session: s, id: s.lastID, sessionIDs: []int64{s.number, s.key},
		gone: make(chan struct{})}
	s.registrations[request.id], r.requests = request, append(r.requests, request)
	s.send(&pb.HoldRequest{Message: &pb.HoldRequest_Hold_{Hold: &pb.HoldRequest_Hold{Id: request.id, Value: r.data,
		Target: &pb.HoldRequest_Hold_Registration{Registration: target}, BearerToken: strings.ToValidUTF8(token, "?")}}})
	return request, nil
}

// askAgain runs only between a lost session and the next one.
func (r *Registration) askAgain(why *Error) {
	c := r.client
	for delay := retryDelay; ; delay = longer(delay) {
		if isRefusal(why) {
			delay = retryDelayMax
		}
		if !pause(r.life, delay) {
			return
		}
		token, err := c.token()
		if err == nil {
			_, err = r.ask(r.life, token)
		}
		if err == nil || r.isClosed() {
			return
		}
		why = c.failure(r.life, err)
		r.locked(func() { r.note(why) })
	}
}

func isRefusal(why *Error) bool { return !why.isTemporary() || why.Code == codes.ResourceExhausted }

// note logs each new refusal. The client logs an outage itself. It needs the mutex.
func (r *Registration) note(why *Error) {
	if r.answered > 0 && isRefusal(why) && (r.obstacle == nil || r.obstacle.Reason != why.Reason) {
		go r.client.log().Warn("synod: the key cannot be registered, and the client keeps trying", "key", r.key, "error", why)
	}
	r.obstacle = why
}

// reported needs the mutex of the session, like ended.
func (q *registrationRequest) reported(state *pb.HoldResponse_Registered) {
	q.update(func() {
		if q.isStored, q.obstacle = state.Stored, nil; state.Error != nil {
			q.obstacle = endOf(state.Error)
		}
		q.wasStored = q.wasStored || state.Stored
		q.lacksKey = state.Version > 0 && !state.Stored
		if state.Version > q.answered {
			q.answered, q.refusal = state.Version, q.obstacle
		}
	})
	if state.Version > 0 {
		q.release(1)
	}
}

// ended handles the last message of the sidecar, or the loss of the session, which may then still have the key.
func (q *registrationRequest) ended(why *Error, isSessionLost bool) {
	q.update(func() {
		if close(q.gone); !isSessionLost || q.lacksKey {
			delete(q.session.registrations, q.id)
			q.requests = slices.DeleteFunc(q.requests, func(each *registrationRequest) bool { return each == q })
		}
		if q.isStored = false; q.isClosed() || q.session.closing {
			q.obstacle = closed()
		} else if q.note(why); q.answered > 0 {
			go q.askAgain(why)
		}
	})
}

func (r *Registration) update(step func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	step()
	close(r.changed)
	r.changed = make(chan struct{})
}

// await returns false if the context ends before the condition is true.
func (r *Registration) await(ctx context.Context, condition func() bool) (isTrue bool) {
	for {
		var changed chan struct{}
		if r.locked(func() { isTrue, changed = condition(), r.changed }); isTrue || ctx.Err() != nil {
			return isTrue
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// release drops all requests but the last ones, which lets lost sessions be closed.
func (r *Registration) release(kept int) (dropped []*registrationRequest) {
	r.locked(func() {
		count := max(0, len(r.requests)-kept)
		dropped, r.requests = r.requests[:count], slices.Clone(r.requests[count:])
	})
	for _, q := range dropped {
		q.session.locked(q.drop)
	}
	return dropped
}

// drop needs the mutex of the session.
func (q *registrationRequest) drop() {
	if s := q.session; isClosed(q.gone) {
		delete(s.registrations, q.id)
		s.checkIdle()
	} else {
		s.send(&pb.HoldRequest{Message: &pb.HoldRequest_Drop_{Drop: &pb.HoldRequest_Drop{Id: q.id}}})
	}
}

// current returns the request that the sidecar keeps, or nil.
func (r *Registration) current() *registrationRequest {
	r.mu.Lock()
	defer r.mu.Unlock()
	if count := len(r.requests); count > 0 && !isClosed(r.requests[count-1].gone) {
		return r.requests[count-1]
	}
	return nil
}

func (r *Registration) isClosed() bool { return r.life.Err() != nil || r.client.life.Err() != nil }

// Set changes the value without a deletion, and returns when it is stored. After an error with MaybeApplied, such as
// the [Timeout], the registration keeps trying to store the value. While another process has the key, or the key waits
// for the readiness of the pod, Set only records the value for later.
func (r *Registration) Set(ctx context.Context, data []byte) error {
	c := r.client
	if err := checkBoundSize(data); err != nil {
		return err
	}
	if r.isClosed() {
		return c.failure(r.life, context.Canceled)
	}
	if ctx.Err() != nil {
		return c.failure(ctx, ctx.Err())
	}
	ctx, cancel := c.limited(ctx, 0)
	defer cancel()
	return counted(ctx, func() error {
		version := r.send(bytes.Clone(data))
		var failure *Error
		r.await(ctx, func() bool {
			switch {
			case r.answered >= version:
				failure = r.refusal
			case r.isClosed():
				failure = c.failure(r.life, context.Canceled)
			case ctx.Err() == nil:
				return false
			case r.obstacle != nil && isLate(context.Cause(ctx)):
				failure = r.obstacle
			default:
				failure = c.failure(ctx, ctx.Err())
			}
			return true
		})
		if failure == nil {
			return nil
		}
		return failure.withMaybeApplied(true)
	})
}

// send returns the version of the value. Without a current request, the next one has the value.
func (r *Registration) send(data []byte) (version int64) {
	r.locked(func() { r.version++; r.data, version = data, r.version })
	if q := r.current(); q != nil {
		q.session.locked(func() {
			r.locked(func() {
				q.session.send(&pb.HoldRequest{Message: &pb.HoldRequest_Set_{
					Set: &pb.HoldRequest_Set{Id: q.id, Value: r.data, Version: r.version}}})
			})
		})
	}
	return version
}

// IsRegistered reports whether the key is bound and guaranteed now. It makes no call.
func (r *Registration) IsRegistered() (isStored bool) {
	q := r.current()
	if q == nil || r.isClosed() {
		return false
	}
	r.locked(func() { isStored = q.isStored })
	return isStored && q.session.isGuaranteed()
}

// Close deletes the key, unless another process has it. It waits for that as [Hold.Release] does.
func (r *Registration) Close() error {
	for _, q := range r.leave() {
		q.session.awaitConfirmation(q.gone)
	}
	return nil
}

func (r *Registration) leave() []*registrationRequest {
	r.update(func() { r.stop(closedPart("registration")) })
	return r.release(0)
}
