package synod

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

const (
	// outageMin is the silence that counts as an outage. A watch has a message at least every second.
	outageMin = 2 * time.Second
	// currentMax is the greatest age of a current cache.
	currentMax = 5 * time.Second
	// graceMax limits the wait for bound keys that are gone after an outage.
	graceMax = 10 * time.Second
)

// Cache is a copy of all keys with a prefix, which follows their changes in the background. It outlasts outages,
// compactions, restores and refusals, and keeps its last values meanwhile. If an outage has cost bound keys, it keeps
// them for up to 10 s more, so that live servers can register again.
type Cache struct {
	client   *Client
	prefix   string
	life     context.Context
	stop     context.CancelCauseFunc
	snapshot atomic.Pointer[Snapshot]
	// When the snapshot was last known to have all changes; nil while the cache does not follow the cluster.
	currentAt atomic.Pointer[time.Time]

	mu       sync.Mutex
	revision int64         // the snapshot has all changes up to it; -1 before the first read
	changed  chan struct{} // closed and replaced when the snapshot or the revision changes
	failure  error         // why the cache is not current; may be nil

	// Only for the goroutine that follows the cluster.
	heard           time.Time
	lag             lag
	awaitsBoundKeys bool
	graceUntil      time.Time
	registered      int // the number of bound keys before the last outage
}

// Cache returns when it has read all keys with a prefix, or fails as [Client.List] does. The context only limits
// this call.
//
// onChange may be nil. It gets the first snapshot, and then the newest one after each change, in a goroutine of its
// own. If it is slow, it skips snapshots, and does not delay the cache. Its panic is logged. Each of its maps is a copy
// of all keys, so use [Cache.Snapshots] for a large cache.
func (c *Client) Cache(ctx context.Context, prefix string, onChange func(values map[string]Value)) (*Cache, error) {
	k := c.newCache(prefix)
	k.lag = lag{complete: time.Now()}
	listing, err := c.List(forWatch(ctx), prefix)
	if err != nil {
		k.stop(err)
		return nil, err
	}
	k.show(snapshotOf(listing.Entries), listing.Revision)
	k.start(listing.Revision, onChange)
	return k, nil
}

// CacheFrom is like [Client.Cache], but returns at once, also while the cluster is down. The cache is not current, and
// has the initial values with the revision 0, until those of the cluster replace them all. Errors of the cluster are
// logged. To wait for the first read, call [Cache.WaitFor] with 0.
func (c *Client) CacheFrom(prefix string, initial map[string][]byte, onChange func(values map[string]Value)) (*Cache, error) {
	k := c.newCache(prefix)
	err := k.closedError()
	var entries []Entry
	for _, key := range slices.Sorted(maps.Keys(initial)) {
		if !isUnder(prefix, key) {
			err = k.notInCache(key)
		}
		entries = append(entries, Entry{Key: key, Value: Value{Data: bytes.Clone(initial[key])}})
	}
	if err != nil {
		k.stop(err)
		return nil, err
	}
	k.snapshot.Store(snapshotOf(entries))
	k.start(-1, onChange)
	return k, nil
}

func (c *Client) newCache(prefix string) *Cache {
	k := &Cache{client: c, prefix: prefix, revision: -1, changed: make(chan struct{})}
	k.life, k.stop = c.bound(context.Background())
	return k
}

// start follows the cluster. The first attempt needs no list if listed is the revision of the snapshot, and not -1.
func (k *Cache) start(listed int64, onChange func(map[string]Value)) {
	if onChange != nil {
		go k.each(k.life, k.snapshot.Load(), func(s *Snapshot) bool { k.notify(onChange, s); return true })
	}
	w := &watcher{client: k.client, name: k.prefix, neverEnds: true}
	go w.run(k.life, func(ctx context.Context) error { // it only fails when the cache is closed
		err := k.follow(ctx, w, listed)
		listed = -1
		k.currentAt.Store(nil)
		k.mu.Lock()
		defer k.mu.Unlock()
		k.failure = err
		return err
	})
}

func (k *Cache) follow(ctx context.Context, w *watcher, revision int64) error {
	c, newest := k.client, k.snapshot.Load()
	if revision < 0 {
		k.lag = lag{complete: time.Now()}
		listing, err := c.List(ctx, k.prefix)
		if err != nil {
			return err
		}
		if listed := snapshotOf(listing.Entries); k.heard.IsZero() || !listed.equals(newest) {
			newest = listed // otherwise the outage has changed nothing
		}
		revision = listing.Revision
		k.show(newest, revision)
	}
	request := &pb.WatchValuesRequest{Namespace: c.namespace, Range: under(k.prefix), StartRevision: revision + 1}
	return follow(ctx, w, c.values().WatchValues, request, func(message *pb.WatchValuesResponse) bool {
		var changes []Change
		for _, event := range message.GetChanges().GetEvents() {
			changes = append(changes, changeOf(event))
		}
		if len(changes) > 0 {
			newest = newest.with(changes)
		}
		if bookmark := message.GetBookmark(); bookmark != nil {
			k.lag.mark(bookmark.ClockMillis)
		}
		k.show(newest, message.Revision)
		return true
	})
}

// show handles each message. The outage that has cut this client off may also have ended the sessions of live servers.
func (k *Cache) show(newest *Snapshot, revision int64) {
	now := time.Now()
	// A further outage neither extends nor shortens the wait. Each pause of a busy process looks like one.
	if silence := now.Sub(k.heard); !k.heard.IsZero() && silence >= outageMin && !k.awaitsBoundKeys {
		grace := max(k.graceUntil.Sub(now), min(silence, graceMax))
		k.graceUntil, k.registered = now.Add(grace), k.snapshot.Load().bound
	}
	k.heard = now
	k.awaitsBoundKeys = newest.bound < k.registered && now.Before(k.graceUntil)
	if k.awaitsBoundKeys {
		k.currentAt.Store(nil)
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.snapshot.Swap(newest) == newest {
		revision = max(revision, k.revision)
	}
	k.currentAt.Store(new(k.lag.complete))
	k.failure = nil
	k.reach(revision)
}

// reach needs the mutex.
func (k *Cache) reach(revision int64) {
	close(k.changed)
	k.revision, k.changed = revision, make(chan struct{})
}

func (k *Cache) progress() (revision int64, changed <-chan struct{}, failure error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.revision, k.changed, k.failure
}

// WaitFor returns when the cache has all changes up to a revision, such as that of a write, or a fencing token. If the
// cache has not heard of that revision yet, it asks the sidecar, which needs no quorum. It fails after the [Timeout].
func (k *Cache) WaitFor(ctx context.Context, revision int64) error {
	if revision < 0 {
		return invalid("the revision is %d; allowed: 0 and more", revision)
	}
	limited, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(k.life, cancel)()
	defer time.AfterFunc(k.client.callLimit(), cancel).Stop()
	for {
		reached, changed, failure := k.progress()
		switch {
		case k.closedError() != nil:
			return k.closedError()
		case reached >= revision:
			return nil
		case ctx.Err() != nil:
			return k.client.failure(ctx, ctx.Err())
		case limited.Err() != nil:
			message := fmt.Sprintf("the cache of %s has not reached the revision %d in time; check the revision, the sidecar and its quorum", k.prefix, revision)
			if failure != nil {
				message += ": " + failure.Error()
			}
			return &Error{Code: codes.Unavailable, Reason: "UNAVAILABLE", Message: message}
		case reached >= 0:
			k.skipAhead(limited, reached, revision)
		}
		select {
		case <-changed:
		case <-limited.Done():
		}
	}
}

// CatchUp returns when the cache has all writes that ended before this call, such as a deletion. It needs a quorum.
func (k *Cache) CatchUp(ctx context.Context) error {
	if err := k.closedError(); err != nil {
		return err
	}
	answer, err := k.client.check(ctx, []Compare{unchangedSince(k.prefix, 0)}, nil) // only its revision matters
	if err != nil {
		return err
	}
	return k.WaitFor(ctx, answer.Revision)
}

// skipAhead saves the wait for a bookmark if no key has changed. After an error, the watch still reports the revision.
func (k *Cache) skipAhead(ctx context.Context, reached, wanted int64) {
	answer, _ := k.client.check(ctx, []Compare{unchangedSince(k.prefix, reached)}, atLeast(wanted))
	k.mu.Lock()
	defer k.mu.Unlock()
	if answer.GetSucceeded() && reached <= k.revision && k.revision < answer.Revision {
		k.reach(answer.Revision)
	}
}

// Snapshots yields the snapshot of the cache at once, and then the newest one after each change, until the context ends
// or the cache is closed. A slow loop skips snapshots, and does not delay the cache.
func (k *Cache) Snapshots(ctx context.Context) iter.Seq[*Snapshot] {
	return func(yield func(*Snapshot) bool) { k.each(ctx, k.snapshot.Load(), yield) }
}

func (k *Cache) each(ctx context.Context, next *Snapshot, yield func(*Snapshot) bool) {
	for given := (*Snapshot)(nil); k.closedError() == nil && ctx.Err() == nil; next = k.snapshot.Load() {
		if next != given && !yield(next) {
			return
		}
		given = next
		if _, changed, _ := k.progress(); k.snapshot.Load() == given {
			select {
			case <-changed:
			case <-ctx.Done():
			case <-k.life.Done():
			}
		}
	}
}

func (k *Cache) notify(onChange func(map[string]Value), s *Snapshot) {
	defer func() {
		if panicked := recover(); panicked != nil {
			k.client.log().Error("synod: the function of a cache has panicked", "prefix", k.prefix,
				"error", fmt.Sprintf("%v\n%s", panicked, debug.Stack()))
		}
	}()
	onChange(s.asMap())
}

// Snapshot returns the values of one revision, without a request or a copy. After Close, the error is [ErrClosed].
func (k *Cache) Snapshot() (*Snapshot, error) {
	if err := k.closedError(); err != nil {
		return nil, err
	}
	return k.snapshot.Load(), nil
}

// Values returns [Cache.Snapshot] as a map. The first call after a change copies all keys. The cache never changes the
// map. All readers share it, so you must not change it or its data either.
func (k *Cache) Values() (map[string]Value, error) {
	s, err := k.Snapshot()
	if err != nil {
		return nil, err
	}
	return s.asMap(), nil
}

// Get returns one value of [Cache.Snapshot], or [ErrNotFound].
func (k *Cache) Get(key string) (Value, error) {
	if !isUnder(k.prefix, key) {
		return Value{}, k.notInCache(key)
	}
	s, err := k.Snapshot()
	if err != nil {
		return Value{}, err
	}
	value, found := s.Get(key)
	if !found {
		return Value{}, notFound(key)
	}
	return value, nil
}

// isUnder reports whether a prefix covers a key. The empty prefix covers no key of another namespace.
func isUnder(prefix, key string) bool {
	return strings.HasPrefix(key, prefix) && (prefix != "" || !strings.HasPrefix(key, "@"))
}

func (k *Cache) notInCache(key string) error {
	return invalid("the key %s is not in the cache of %s; pass the whole key, with its prefix", key, k.prefix)
}

// IsCurrent reports whether the cache follows the cluster, and is at most 5 s behind.
func (k *Cache) IsCurrent() bool {
	at := k.currentAt.Load()
	return at != nil && time.Since(*at) < currentMax && k.closedError() == nil
}

func (k *Cache) closedError() error {
	for _, life := range []context.Context{k.life, k.client.life} {
		if life.Err() != nil {
			return k.client.failure(life, context.Canceled)
		}
	}
	return nil
}

// Close ends the cache. It does not wait for a call of onChange, which may therefore call it.
func (k *Cache) Close() error {
	k.stop(closedPart("cache"))
	return nil
}
