package synod

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

const (
	boundValueBytesMax = 4096
	// registrationDelay is the pause after a refusal, and between the reads of a key that somebody else has.
	registrationDelay = time.Second
	ownSessionsMax    = 64
)

// Registration keeps a key bound to the session of its client, and binds it again after each loss.
//
// If another process binds the same key, the registration stands by until the key is free again.
type Registration struct {
	client *Client
	key    string
	life   context.Context
	stop   context.CancelCauseFunc
	done   chan struct{}

	// claims has the last claim in each session to which the key may be bound. The end of such a session would delete
	// the key, so it is kept until the key is bound elsewhere. Only keep uses these fields.
	claims   map[*session]*Hold
	logged   string // the reason of the last refusal
	hasBound bool   // at any time
	// ownSessions has the number and the key of each of the last sessions in which it has tried to bind the key.
	ownSessions [][2]int64

	mu        sync.Mutex
	data      []byte
	next      *binding           // the next attempt, which stores data
	wake      context.CancelFunc // starts it
	hold      *Hold              // the last one that was granted, or nil
	replacing bool               // whether the current attempt began while that hold was valid
	standsBy  bool
	refusal   *Error // why the current attempt has not succeeded yet, or nil
}

// binding is one attempt to bind the key.
type binding struct {
	done chan struct{}
	err  error
}

// registrationKey finds the registration in the context of its holds.
type registrationKey struct{}

// Register binds a key as [Client.Bind] does, and keeps it bound until the registration or the client is closed,
// which deletes it. An outage of the whole cluster does not delete it. The context only limits this call.
func (c *Client) Register(ctx context.Context, key string, data []byte) (*Registration, error) {
	if err := checkBoundSize(data); err != nil {
		return nil, err
	}
	if ctx.Err() != nil {
		return nil, c.failure(ctx, ctx.Err())
	}
	first := &binding{done: make(chan struct{})}
	r := &Registration{client: c, key: key, done: make(chan struct{}), claims: map[*session]*Hold{},
		data: bytes.Clone(data), next: first}
	r.life, r.stop = c.bound(context.WithValue(context.Background(), registrationKey{}, r))
	err := counted(ctx, func() error {
		isUninterrupted := context.AfterFunc(ctx, func() { r.stop(c.failure(ctx, ctx.Err())) })
		go r.keep()
		if <-first.done; !isUninterrupted() && first.err == nil {
			return c.failure(ctx, ctx.Err()).withMaybeApplied(true)
		}
		return first.err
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

// keep binds the key, and waits for a reason to bind it again.
func (r *Registration) keep() {
	defer close(r.done)
	defer r.leave()
	var lost time.Time
	for isFirst, delay := true, retryDelay; ; isFirst = false {
		attempt, unchanged, end := r.bind()
		if isFirst && attempt.err != nil {
			r.stop(attempt.err)
		}
		close(attempt.done)
		if attempt.err == nil && end == nil {
			r.logged, end = "", r.awaitLoss(unchanged)
		}
		switch {
		case r.isClosed() || end != nil && errors.Is(end, ErrClosed):
			return
		case attempt.err != nil:
			r.logRefusal(attempt.err)
			pause(unchanged, registrationDelay)
		case end == nil: // the value has changed
		case end.Reason == "REPLACED":
			r.client.log().Warn("synod: another write has replaced a registered key; it returns when no other process has it", "key", r.key)
			r.standBy()
		case time.Since(lost) < 2*retryDelayMax:
			pause(unchanged, delay)
			lost, delay = time.Now(), longer(delay)
		default:
			r.client.log().Warn("synod: a registered key may be gone, and will be bound again", "key", r.key, "error", end)
			lost, delay = time.Now(), retryDelay
		}
	}
}

// bind makes the next attempt. The context ends with the next Set or with the registration. changed is set if the
// key was stored, but another write has ended the hold before its grant, or if another process has the key.
func (r *Registration) bind() (attempt *binding, unchanged context.Context, changed *Error) {
	r.mu.Lock()
	if r.wake != nil {
		r.wake()
	}
	unchanged, r.wake = context.WithCancel(r.life)
	attempt, r.next = r.next, &binding{done: make(chan struct{})}
	r.replacing, r.standsBy = r.isHeld(), false
	request := keyRequest(r.key, r.data)
	r.mu.Unlock()

	h, err := r.client.hold(r.life, request, nil)
	if err == nil || errors.As(err, &changed) && changed.isChange() {
		r.hasBound = true
		r.settle(h)
		return attempt, unchanged, changed
	}
	r.mu.Lock()
	r.replacing, attempt.err = false, err
	r.mu.Unlock()
	r.release(func(s *session) bool { return s.life.Err() != nil }) // after a refused Set, the previous value stays
	return attempt, unchanged, nil
}

// admit prepares the claim of a hold. It waits for the guarantee of the session, because a put that is sent into an
// outage could arrive after that of the next session, and bind the key to a session that is about to be closed.
func (r *Registration) admit(ctx context.Context, h *Hold, token string) error {
	s := h.session
	if err := s.awaitGuarantee(ctx); err != nil {
		return err
	}
	r.release(func(earlier *session) bool { return earlier.idle.Err() != nil })
	if r.claims[s] == nil {
		for earlier := range r.claims { // its locks must not wait for ever
			time.AfterFunc(r.client.ttl, func() { earlier.keepFor(r, false) })
		}
	}
	r.claims[s] = h
	s.keepFor(r, true)
	if r.hasBound { // also while the hold looks valid, because the notice of its end may be under way
		if err := r.checkOwner(withToken(ctx, token), s); err != nil {
			return err
		}
	}
	if id := [2]int64{s.number, s.key}; !slices.Contains(r.ownSessions, id) {
		r.ownSessions = append(r.ownSessions[max(0, len(r.ownSessions)+1-ownSessionsMax):], id)
	}
	return nil
}

// checkOwner fails with REPLACED if another process has bound the key. It reads over the connection of the
// session, because the others of the client may still be silent after an outage.
func (r *Registration) checkOwner(ctx context.Context, s *session) error {
	c := r.client
	limited, cancel := context.WithTimeoutCause(ctx, min(max(c.ttl/4, registrationDelay), patience), c.silent())
	defer cancel()
	found, err := pb.NewValueServiceClient(s.conn).GetValue(limited, &pb.GetValueRequest{Namespace: c.namespace, Key: r.key})
	if err != nil {
		if failure := c.failure(limited, err); failure.isTemporary() || ctx.Err() != nil {
			return failure.withMaybeApplied(false)
		}
		return nil // without the right to read, it binds the key anyway
	}
	owner := found.GetValue().GetBoundSessionId()
	if owner == 0 || slices.ContainsFunc(r.ownSessions, func(id [2]int64) bool { return slices.Contains(id[:], owner) }) {
		return nil
	}
	return &Error{Code: codes.Aborted, Reason: "REPLACED", Message: "another process has bound the key " + r.key}
}

// noteRefusal keeps the outcome of a claim for a Set that times out.
func (r *Registration) noteRefusal(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !errors.As(err, &r.refusal) {
		r.refusal = nil
	}
}

func (r *Registration) isHeld() bool { return r.hold != nil && r.hold.Held() }

// settle makes h the only hold; it may be nil. The previous one is dropped only now, which leaves a newer key alone.
func (r *Registration) settle(h *Hold) {
	r.mu.Lock()
	previous := r.hold
	r.hold, r.replacing, r.refusal = h, false, nil
	r.mu.Unlock()
	if previous != nil && previous != h {
		previous.session.locked(func() { previous.session.drop(previous) })
	}
	r.release(func(s *session) bool { return h == nil || s != h.session })
}

// release lets some sessions be closed.
func (r *Registration) release(isUnneeded func(*session) bool) {
	for s := range r.claims {
		if isUnneeded(s) {
			s.keepFor(r, false)
			delete(r.claims, s)
		}
	}
}

// awaitLoss returns nil if the context ends first.
func (r *Registration) awaitLoss(ctx context.Context) *Error {
	select {
	case <-r.hold.ctx.Done():
		return r.client.failure(r.hold.ctx, r.hold.ctx.Err())
	case <-ctx.Done():
		return nil
	}
}

// standBy returns when the key belongs to no session, or the registration is closed.
func (r *Registration) standBy() {
	ctx := r.life
	r.settle(nil)
	r.mu.Lock()
	close(r.next.done) // a Set that waits has only recorded its value
	r.next, r.standsBy = &binding{done: make(chan struct{})}, true
	r.mu.Unlock()
	for pause(ctx, registrationDelay) {
		found, err := r.client.get(forWatch(ctx), r.key, 0)
		if err == nil && found.GetValue().GetBoundSessionId() == 0 {
			return
		} else if err != nil && ctx.Err() == nil {
			r.logRefusal(err)
		}
	}
}

func (r *Registration) logRefusal(err error) {
	if reason := r.client.failure(r.life, err).Reason; reason != r.logged {
		r.logged = reason
		r.client.log().Warn("synod: the key cannot be registered, and the client keeps trying", "key", r.key, "error", err)
	}
}

// leave deletes the key, which a cancelled claim may have stored too.
func (r *Registration) leave() {
	holds := append(slices.Collect(maps.Values(r.claims)), r.hold)
	r.settle(nil)
	for _, h := range holds {
		if h != nil && h.id != 0 {
			h.awaitConfirmation()
		}
	}
}

func (r *Registration) isClosed() bool { return r.life.Err() != nil || r.client.life.Err() != nil }

// Set changes the value without a deletion, and returns when it is stored. After an error with MaybeApplied, such as
// the [Timeout], the registration keeps trying to store the value. While another process has the key, Set only records
// the value, which is stored when the key is free again.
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
		r.mu.Lock()
		attempt, standsBy := r.next, r.standsBy
		r.data = bytes.Clone(data)
		r.wake()
		r.mu.Unlock()
		if standsBy {
			return nil
		}
		select {
		case <-attempt.done:
			if attempt.err == nil {
				return nil
			}
			return c.failure(ctx, attempt.err).withMaybeApplied(true)
		case <-ctx.Done():
			r.mu.Lock()
			defer r.mu.Unlock()
			if r.refusal != nil && isLate(context.Cause(ctx)) {
				return r.refusal.withMaybeApplied(true)
			}
			return c.failure(ctx, ctx.Err()).withMaybeApplied(true)
		case <-r.life.Done():
			return c.failure(r.life, r.life.Err()).withMaybeApplied(true)
		}
	})
}

// IsRegistered reports whether the key is bound and guaranteed now. It makes no call.
func (r *Registration) IsRegistered() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.hold == nil || r.isClosed() {
		return false
	}
	var end *Error
	if err := r.hold.EnsureHeld(); !errors.As(err, &end) {
		return err == nil
	}
	// The put of Set can end the previous hold before the next one is granted.
	return r.replacing && end.Reason == "REPLACED" && r.hold.session.isGuaranteed()
}

// Close deletes the key, unless another process has it. It waits for that as [Hold.Release] does.
func (r *Registration) Close() error {
	r.stop(closedPart("registration"))
	<-r.done
	return nil
}
