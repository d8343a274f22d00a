package synod

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"runtime/debug"
	"strings"
	"sync/atomic"
)

// Cache is a copy of all keys with a prefix, which follows their changes in the background. It outlasts outages,
// compactions, restores and refusals, and keeps its last values meanwhile.
type Cache struct {
	client   *Client
	prefix   string
	onChange func(map[string]Value)
	life     context.Context
	stop     context.CancelCauseFunc
	first    chan error            // gets the outcome of the first read
	unseen   chan map[string]Value // has the newest snapshot, until onChange gets it
	snapshot atomic.Pointer[map[string]Value]
	current  atomic.Bool
}

// Cache returns when it has read all keys with a prefix, or fails as [Client.List] does. The context only limits
// this call.
//
// onChange may be nil. It gets the first snapshot, and then the newest one after each change, in a goroutine of its
// own. If it is slow, it skips snapshots, and does not delay the cache. Its panic is logged.
func (c *Client) Cache(ctx context.Context, prefix string, onChange func(values map[string]Value)) (*Cache, error) {
	k := &Cache{client: c, prefix: prefix, onChange: onChange, first: make(chan error, 1),
		unseen: make(chan map[string]Value, 1)}
	k.life, k.stop = c.bound(context.Background())
	go k.follow()
	var err error
	select {
	case err = <-k.first:
	case <-ctx.Done():
		err = c.failure(ctx, ctx.Err())
	}
	if err != nil {
		k.stop(err)
		return nil, err
	}
	return k, nil
}

func (k *Cache) follow() {
	w := &watcher{client: k.client, name: k.prefix, neverEnds: true}
	_ = w.run(k.life, func(ctx context.Context) error { // it only fails when the cache is closed
		err := k.client.followViews(ctx, w, k.prefix, k.show)
		if k.current.Store(false); k.snapshot.Load() == nil {
			k.first <- err
			return nil
		}
		return err
	})
}

func (k *Cache) show(view map[string]Value) bool {
	previous := k.snapshot.Swap(&view)
	wasCurrent := k.current.Swap(true)
	if previous == nil {
		k.first <- nil
		if k.onChange != nil {
			go k.notifyAll(view)
		}
	} else if wasCurrent || !maps.EqualFunc(*previous, view, Value.equals) { // an outage may have changed nothing
		select {
		case <-k.unseen:
		default:
		}
		k.unseen <- view // this is the only sender, so there is room
	}
	return true
}

func (k *Cache) notifyAll(view map[string]Value) {
	for !k.isClosed() {
		k.notify(view)
		select {
		case view = <-k.unseen:
		case <-k.life.Done():
		}
	}
}

func (k *Cache) notify(view map[string]Value) {
	defer func() {
		if panicked := recover(); panicked != nil {
			k.client.log().Error("synod: the function of a cache has panicked", "prefix", k.prefix,
				"error", fmt.Sprintf("%v\n%s", panicked, debug.Stack()))
		}
	}()
	k.onChange(view)
}

func (v Value) equals(other Value) bool {
	return v.Revision == other.Revision && bytes.Equal(v.Data, other.Data)
}

// Values returns the snapshot of one revision, without a request or a copy. The cache never changes it. All readers
// share it, so you must not change it or its data either. After Close, the error is [ErrClosed].
func (k *Cache) Values() (map[string]Value, error) {
	if k.isClosed() {
		return nil, k.client.failure(k.life, context.Canceled)
	}
	return *k.snapshot.Load(), nil
}

// Get returns one of [Cache.Values], or [ErrNotFound].
func (k *Cache) Get(key string) (Value, error) {
	if !strings.HasPrefix(key, k.prefix) || k.prefix == "" && strings.HasPrefix(key, "@") {
		return Value{}, invalid("the key %s is not in the cache of %s; pass the whole key, with its prefix", key, k.prefix)
	}
	values, err := k.Values()
	value, found := values[key]
	if err == nil && !found {
		err = notFound(key)
	}
	return value, err
}

// IsCurrent reports whether the cache follows the cluster now.
func (k *Cache) IsCurrent() bool { return k.current.Load() && !k.isClosed() }

func (k *Cache) isClosed() bool { return k.life.Err() != nil || k.client.life.Err() != nil }

// Close ends the cache. It does not wait for a call of onChange, which may therefore call it.
func (k *Cache) Close() error {
	k.stop(closedPart("cache"))
	return nil
}
