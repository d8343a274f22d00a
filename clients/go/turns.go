package synod

import (
	"container/list"
	"slices"
	"sync"
	"time"
)

// turnMax limits the time of a turn without a call. Turns only save work, so a slow function need not keep
// others waiting. A slow cluster ends no turn, because further attempts would only slow it down more.
const turnMax = time.Second

// turns lets the updates of each key in one client run one after the other. An update joins the queues of all its
// keys in one step, so all queues have the same order, and nothing can deadlock.
type turns struct {
	mu        sync.Mutex
	queues    map[string]*keyQueue // only those that are not empty
	succeeded time.Time            // when the last update did
}

type keyQueue struct {
	list.List       // of *turn
	written   int64 // the revision at which the last turn has written the key
}

type turn struct {
	keys  []string
	begun chan struct{}

	// These need the mutex.
	places  []*list.Element // one for each key; nil after the end
	behind  int             // the number of queues in which it is not the first
	written int64           // the last write of its keys by an earlier turn, if that is known
	began   time.Time
	limit   *time.Timer
	calls   int // those to the cluster that are under way
}

// join needs at least one key, and none twice.
func (all *turns) join(keys []string) *turn {
	all.mu.Lock()
	defer all.mu.Unlock()
	t := &turn{keys: keys, begun: make(chan struct{})}
	for _, key := range keys {
		queue := all.queues[key]
		if queue == nil {
			queue = &keyQueue{}
			all.queues[key] = queue
		} else {
			t.behind++
		}
		t.places = append(t.places, queue.PushBack(t))
	}
	all.beginIfFirst(t)
	return t
}

func (all *turns) beginIfFirst(t *turn) {
	if t.behind > 0 {
		return
	}
	for _, key := range t.keys {
		t.written = max(t.written, all.queues[key].written)
	}
	t.began = time.Now()
	t.limit = time.AfterFunc(turnMax, func() { all.leaveIfIdle(t) })
	close(t.begun)
}

// call keeps a turn until the returned function is called. The turn may be nil, or over.
func (all *turns) call(t *turn) (ended func()) {
	count := func(change int) {
		all.mu.Lock()
		defer all.mu.Unlock()
		if t != nil && t.places != nil && t.limit != nil {
			t.calls += change
			t.limit.Reset(turnMax)
		}
	}
	count(1)
	return func() { count(-1) }
}

func (all *turns) leaveIfIdle(t *turn) {
	all.mu.Lock()
	isIdle := t.calls == 0
	all.mu.Unlock()
	if isIdle {
		all.leave(t)
	}
}

// leaveIfOld is called between two attempts. An update that always loses to other clients must not keep its turn.
func (all *turns) leaveIfOld(t *turn) {
	all.mu.Lock()
	isOld := t != nil && time.Since(t.began) >= turnMax
	all.mu.Unlock()
	if isOld {
		all.leave(t)
	}
}

// leave ends a turn, or the wait for it. The turn may be nil, or over.
func (all *turns) leave(t *turn) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if t == nil || t.places == nil {
		return
	}
	if t.limit != nil {
		t.limit.Stop()
	}
	for i, key := range t.keys {
		queue := all.queues[key]
		wasFirst := queue.Front() == t.places[i]
		if queue.Remove(t.places[i]); queue.Len() == 0 {
			delete(all.queues, key)
		} else if next := queue.Front().Value.(*turn); wasFirst {
			next.behind--
			all.beginIfFirst(next)
		}
	}
	t.places = nil
}

// succeed records an update that has written these keys.
func (all *turns) succeed(revision int64, keys ...string) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.succeeded = time.Now()
	for _, key := range keys {
		if queue := all.queues[key]; queue != nil {
			queue.written = revision
		}
	}
}

// lastSuccess returns since, unless an update has succeeded later.
func (all *turns) lastSuccess(since time.Time) time.Time {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.succeeded.After(since) {
		return all.succeeded
	}
	return since
}

func (all *turns) isOver(t *turn) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return t.places == nil
}

func (t *turn) covers(keys []string) bool {
	return t != nil && !slices.ContainsFunc(keys, func(key string) bool { return !slices.Contains(t.keys, key) })
}
