package synod

import (
	"container/list"
	"slices"
	"sync"
	"time"
)

// The limits of the time of a turn without a call. Turns only save work, so a function that hangs need not keep others
// waiting. Each turn that ends for this reason doubles the limit of its queues, so that slow functions do not keep
// undoing each other. A slow cluster ends no turn, because further attempts would only slow it down more.
const (
	turnLimitMin = time.Second
	turnLimitMax = 16 * time.Second
)

// turns lets the updates of each key in one client run one after the other. An update joins the queues of all its
// keys in one step, so all queues have the same order, and nothing can deadlock.
type turns struct {
	mu         sync.Mutex
	queues     map[string]*keyQueue // only those that are not empty
	progressed time.Time            // when the cluster has last served an update to its end
}

type keyQueue struct {
	list.List // of *turn
	limit     time.Duration
}

type turn struct {
	keys  []string
	begun chan struct{}
	waits bool // whether it could not begin at once

	// These need the mutex.
	places []*list.Element // one for each key; nil after the end
	behind int             // the number of queues in which it is not the first
	began  time.Time
	limit  time.Duration
	timer  *time.Timer
	calls  int // those to the cluster that are under way
}

// join needs at least one key, and none twice.
func (all *turns) join(keys []string) *turn {
	all.mu.Lock()
	defer all.mu.Unlock()
	t := &turn{keys: keys, begun: make(chan struct{})}
	for _, key := range keys {
		queue := all.queues[key]
		if queue == nil {
			queue = &keyQueue{limit: turnLimitMin}
			all.queues[key] = queue
		} else {
			t.behind++
		}
		t.places = append(t.places, queue.PushBack(t))
	}
	t.waits = t.behind > 0
	all.beginIfFirst(t)
	return t
}

func (all *turns) beginIfFirst(t *turn) {
	if t.behind > 0 {
		return
	}
	for _, key := range t.keys {
		t.limit = max(t.limit, all.queues[key].limit)
	}
	t.began = time.Now()
	t.timer = time.AfterFunc(t.limit, func() { all.leaveIfIdle(t) })
	close(t.begun)
}

// call keeps a turn until the returned function is called. The turn may be nil, or over.
func (all *turns) call(t *turn) (ended func()) {
	count := func(change int) {
		all.mu.Lock()
		defer all.mu.Unlock()
		if t != nil && t.places != nil && t.timer != nil {
			t.calls += change
			t.timer.Reset(t.limit)
		}
	}
	count(1)
	return func() { count(-1) }
}

func (all *turns) leaveIfIdle(t *turn) {
	all.mu.Lock()
	isIdle := t.calls == 0 && t.places != nil
	if isIdle {
		for _, key := range t.keys {
			all.queues[key].limit = min(2*t.limit, turnLimitMax)
		}
	}
	all.mu.Unlock()
	if isIdle {
		all.leave(t)
	}
}

// leaveIfOld is called between two attempts. An update that always loses to other clients must not keep its turn.
func (all *turns) leaveIfOld(t *turn) {
	all.mu.Lock()
	isOld := t != nil && time.Since(t.began) >= turnLimitMin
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
	if t.timer != nil {
		t.timer.Stop()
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

func (all *turns) progress() {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.progressed = time.Now()
}

// lastProgress returns since, unless the cluster has served an update later.
func (all *turns) lastProgress(since time.Time) time.Time {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.progressed.After(since) {
		return all.progressed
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
