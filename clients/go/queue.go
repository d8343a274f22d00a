package synod

import (
	"context"
	"reflect"
	"sync"
	"time"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// The limits for what waits at the sidecar. Further calls wait in the client, in the order of their arrival.
const (
	callsMax        = 256
	claimsMax       = 4096
	claimsOfNameMax = 16
)

// places is a semaphore.
type places chan struct{}

// take returns false if the context ends or the wait is over first.
func (p places) take(ctx context.Context, wait time.Duration) bool {
	select {
	case p <- struct{}{}:
		return true
	default:
	}
	select {
	case p <- struct{}{}:
		return true
	case <-ctx.Done():
	case <-time.After(wait):
	}
	return false
}

func (p places) free() { <-p }

// claimQueues keeps a crowd at one lock from using up the limits of the stream. Only a claim that waits has a
// place, so any number of shared holders can work at the same time.
type claimQueues struct {
	mu     sync.Mutex
	rooms  map[claimRoom]places
	byKind map[claimKind]*claimQueue
}

// claimRoom is equal for claims that share a limit. So waits for locks never keep a key, a set, a job or a single try
// in the client.
type claimRoom struct {
	target    reflect.Type
	triesOnce bool
}

// claimKind is equal for claims of which a later one would wait at least as long as an earlier one.
type claimKind struct {
	claimRoom
	name    string
	permits int32
	shared  bool
}

type claimQueue struct {
	places
	room  places
	users int
}

// inTurn runs claim when it has a place. It returns false if the context ends or the wait is over first.
func (q *claimQueues) inTurn(ctx context.Context, request *pb.HoldRequest_Hold, wait time.Duration, claim func()) bool {
	kind := claimKind{claimRoom{reflect.TypeOf(request.Target), wait == 0}, nameOf(request), request.Permits, request.Shared}
	if set := request.GetLocks().GetNames(); len(set) > 0 && !request.Shared {
		kind.name = set[0] // the sidecar takes this lock first, so exclusive sets that begin with it wait for each other
	}
	if kind.triesOnce {
		wait = unlimited // only the sidecar knows whether the lock is free
	}
	began, queue := time.Now(), q.count(kind, 1)
	defer q.count(kind, -1)
	for _, needed := range []places{queue.places, queue.room} {
		if !needed.take(ctx, wait-time.Since(began)) {
			return false
		}
		defer needed.free()
	}
	claim()
	return true
}

// count changes the number of users of a queue, which exists only while it has any.
func (q *claimQueues) count(kind claimKind, change int) *claimQueue {
	q.mu.Lock()
	defer q.mu.Unlock()
	queue := q.byKind[kind]
	if queue == nil {
		if q.rooms[kind.claimRoom] == nil {
			q.rooms[kind.claimRoom] = make(places, claimsMax)
		}
		queue = &claimQueue{places: make(places, claimsOfNameMax), room: q.rooms[kind.claimRoom]}
		q.byKind[kind] = queue
	}
	if queue.users += change; queue.users == 0 {
		delete(q.byKind, kind)
	}
	return queue
}
