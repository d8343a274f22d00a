package synod

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

const (
	// trustMin lets a view outlast an election, even if the TTL is shorter.
	trustMin = 3 * time.Second
	joinsMax = 256
)

// Location says where a key is served: by the work of Shard in this client, or else by Owner.
type Location struct {
	// Shard is the one that the work got, or nil if another replica owns the key.
	Shard *Shard
	// Owner is set if Shard is nil. All callers share its slices, so do not change them.
	Owner Replica

	ctx context.Context
}

// Context ends when the owner no longer has the key, with the cause [ErrShardMoved], or when this client can no
// longer know it. For a local shard, it is the context of its work.
func (l Location) Context() context.Context { return l.ctx }

// A LocateOption changes a call of [Group.Locate].
type LocateOption func(*search)

// LocalOnly waits only for the work in this client. Set it for a request that was forwarded, so that none goes in a
// circle.
func LocalOnly(only bool) LocateOption { return func(s *search) { s.localOnly = only } }

type search struct {
	key       string
	localOnly bool
}

// Locate waits until a key can be served. It returns the shard of the key if its work runs in this client, and its
// context has not ended. The goroutine of that work may not have run its first line yet. Otherwise it returns the
// owner, which is never this process. It needs neither a join nor [Shards], and all calls share one watch.
//
// The wait lasts until the deadline of the context, or for the [Timeout] if it has none. The error then is
// [ErrLocateTimeout], with the Reason NO_OWNER, NO_QUORUM or NOT_LOCAL, or that of a limit, such as CONNECTION_LIMIT.
func (g *Group) Locate(ctx context.Context, key string, options ...LocateOption) (Location, error) {
	s, c := search{key: key}, g.client
	if err := applyOptions(options, &s, "an option of Locate"); err != nil {
		return Location{}, err
	}
	if err := g.checkOptions(); err != nil {
		return Location{}, err
	}
	if _, hasDeadline := ctx.Deadline(); !hasDeadline {
		limited, cancel := context.WithTimeout(ctx, c.timeout)
		defer cancel()
		ctx = limited
	}
	for l := c.locatorOf(g.name); ; {
		changed := l.nextChange()
		if found, err := l.find(s); err != nil || found.ctx != nil {
			return found, err
		}
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return Location{}, l.timeout(s)
		} else if ctx.Err() != nil {
			return Location{}, c.failure(ctx, ctx.Err())
		}
		select {
		case <-changed:
		case <-ctx.Done():
		case <-c.life.Done():
		}
	}
}

// locator has what all callers of a client know about one group. It watches the group from its first need.
type locator struct {
	client *Client
	name   string
	start  sync.Once

	mu           sync.Mutex
	changed      chan struct{} // is closed and replaced
	view         *GroupView    // nil if the owners are not known
	trustedUntil time.Time
	obstacle     *Error              // why the watch is broken
	given        map[int]*givenOwner // by shard
}

type givenOwner struct {
	id     string
	ctx    context.Context
	cancel context.CancelCauseFunc
}

func (c *Client) locatorOf(group string) *locator {
	l, exists := c.locators.Load(group)
	if !exists {
		l, _ = c.locators.LoadOrStore(group,
			&locator{client: c, name: group, changed: make(chan struct{}), given: map[int]*givenOwner{}})
	}
	return l.(*locator)
}

func (l *locator) nextChange() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.changed
}

// update runs a step under the mutex, and lets each waiting call look again.
func (l *locator) update(step func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	step()
	close(l.changed)
	l.changed = make(chan struct{})
}

// find returns a location without a context if the call must wait.
func (l *locator) find(s search) (Location, error) {
	c := l.client
	if c.life.Err() != nil {
		return Location{}, c.failure(c.life, c.life.Err())
	}
	if p, hasJoined := c.replicas.Load(l.name); hasJoined {
		if found, serves := p.(*participation).serving(s.key); serves {
			return found, nil
		}
	}
	if s.localOnly {
		return Location{}, nil
	}
	l.start.Do(func() { go l.watch() })
	found, err := l.owner(s.key)
	if found.ctx != nil && c.isOwn(l.name, found.Owner) {
		return Location{}, nil
	}
	return found, err
}

func (l *locator) owner(key string) (Location, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.expire() // after a pause of the process, a request can arrive before the timer has fired
	if l.view == nil {
		if why := l.obstacle; why != nil && (why.isFinal() || !why.isTemporary() && why.Reason != "SLOW_CONSUMER") {
			return Location{}, why
		}
		return Location{}, nil
	}
	owner, exists := l.view.OwnerOf(key)
	if !exists {
		return Location{}, nil
	}
	number := shardOf(key, l.view.Shards)
	if l.given[number] == nil {
		ctx, cancel := context.WithCancelCause(l.client.life)
		l.given[number] = &givenOwner{owner.ID, ctx, cancel}
	}
	return Location{Owner: owner, ctx: l.given[number].ctx}, nil
}

func (l *locator) timeout(s search) *Error {
	l.mu.Lock()
	defer l.mu.Unlock()
	reason, why := "NO_OWNER", "its shard has no owner; try again later, and see synodctl group show"
	_, hasJoined := l.client.replicas.Load(l.name)
	switch {
	case s.localOnly && !hasJoined:
		reason, why = "NOT_LOCAL", "this client has not joined the group; call Run on the same client"
	case s.localOnly:
		reason, why = "NOT_LOCAL", "its shard does not run in this process; let the sender locate it again"
	case l.obstacle != nil:
		reason, why = l.whyUnknown(), "the owners are not known: "+l.obstacle.Message
	case l.view == nil:
		reason, why = "NO_QUORUM", "no quorum has confirmed the owners; wait longer, and check the sidecar"
	case !slices.ContainsFunc(l.view.Replicas, func(r Replica) bool { return r.ShardCount != 0 && !r.Leaving }):
		why = "the group has no replica with shards; check its name and namespace, and that a replica calls Run"
	default:
		if _, exists := l.view.OwnerOf(s.key); exists {
			why = "its shard belongs to this replica, or to one with the same identity and value, but does not run here"
		}
	}
	return &Error{Code: codes.DeadlineExceeded, Reason: reason, cause: errors.Join(ErrLocateTimeout, context.DeadlineExceeded),
		Message: fmt.Sprintf("the key was not located in the group %s in time: %s", l.name, why)}
}

// whyUnknown blames the quorum only if the sidecar has named no other cause, such as a limit. It needs the mutex.
func (l *locator) whyUnknown() string {
	if why := l.obstacle; why != nil && why.Code != codes.Unavailable && why.Code != codes.DeadlineExceeded {
		return why.Reason
	}
	return "NO_QUORUM"
}

func (l *locator) watch() {
	c := l.client
	trust := max(c.ttl, trustMin)
	expiry := time.AfterFunc(trust, func() { l.update(l.expire) })
	defer expiry.Stop()
	var latest *GroupView
	apply := func(message *pb.WatchGroupResponse) bool {
		if message.Group != nil {
			view := viewOf(message.Group)
			latest = &view
		}
		l.confirm(latest, time.Now().Add(trust))
		expiry.Reset(trust)
		return true
	}
	w := &watcher{client: c, name: l.name, neverEnds: true}
	request := &pb.WatchGroupRequest{Namespace: c.namespace, Name: l.name}
	_ = w.run(c.life, func(ctx context.Context) error { // it only fails when the client is closed
		err := c.awaitAgent(ctx)
		if err == nil {
			err = follow(ctx, w, pb.NewGroupServiceClient(c.conn).WatchGroup, request, apply)
		}
		why := c.failure(ctx, err)
		l.update(func() { l.obstacle = why })
		return why
	})
}

// confirm wakes no call for a bookmark, unless the view had expired.
func (l *locator) confirm(view *GroupView, until time.Time) {
	l.mu.Lock()
	l.expire()
	l.trustedUntil, l.obstacle = until, nil
	isNew := view != l.view
	l.mu.Unlock()
	if isNew {
		l.update(func() { l.show(view) })
	}
}

// expire needs the mutex, like show.
func (l *locator) expire() {
	if l.view != nil && !time.Now().Before(l.trustedUntil) {
		l.show(nil)
	}
}

func (l *locator) show(view *GroupView) {
	why := &Error{Code: codes.Aborted, Reason: "MOVED", cause: ErrShardMoved,
		Message: "a shard of the group " + l.name + " has left its owner; locate the key again"}
	if view == nil {
		why = &Error{Code: codes.Unavailable, Reason: l.whyUnknown(),
			Message: "the owners in the group " + l.name + " were not confirmed in time; locate the key again"}
	}
	for number, given := range l.given {
		if view != nil && view.Shards == l.view.Shards {
			if owner, _ := view.Owner(number); owner.ID == given.id {
				continue
			}
		}
		given.cancel(why)
		delete(l.given, number)
	}
	l.view = view
}

// join is the number of the session and the value of a replica of this client.
type join struct{ session, value string }

func (c *Client) noteJoin(s *session, value []byte) {
	latest := join{s.numberText(), string(value)}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.joins = append(c.joins[max(0, len(c.joins)+1-joinsMax):], latest)
}

// isOwn reports whether a replica is this one, an earlier one of this client, or one of a dead process with the same
// address.
func (c *Client) isOwn(group string, r Replica) bool {
	number, _, _ := strings.Cut(r.ID, "-")
	if s := c.session.Load(); s != nil && s.numberText() == number {
		return true
	}
	if p, hasJoined := c.replicas.Load(group); hasJoined && r.Identity == c.identity && len(r.Value) > 0 &&
		bytes.Equal(r.Value, p.(*participation).value) {
		return true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Contains(c.joins, join{number, string(r.Value)})
}

func (s *session) numberText() (text string) {
	s.locked(func() { text = strconv.FormatInt(s.number, 10) })
	return text
}
