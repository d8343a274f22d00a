package synod

import (
	"context"
	"fmt"
	"maps"
	"slices"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

const locksMax = 16

// LockSet is the hold of several locks. It is lost as soon as one of them is. The others stay taken until it is
// released.
type LockSet struct{ Grant }

// Tokens returns the fencing token of each lock, by its name.
func (s *LockSet) Tokens() map[string]int64 { return maps.Clone(s.own().grant.GetFencingTokens()) }

// LockAll waits for 1 to 16 locks together, as [Client.Lock] does for one. After an error it holds none. Callers
// with overlapping sets never deadlock, in whatever order they name them. A repeated name counts once.
func (c *Client) LockAll(ctx context.Context, names []string, options ...HoldOption) (*LockSet, error) {
	// The sidecar decides the order. The names are sorted in the same way only for the queue in the client.
	unique := slices.Compact(slices.Sorted(slices.Values(names)))
	if len(unique) < 1 || len(unique) > locksMax {
		return nil, badInput("ARGUMENT_INVALID", fmt.Sprintf("the set of locks has %d names; allowed: 1 to 16", len(unique)))
	}
	for i, name := range unique {
		unique[i] = sendable(name)
	}
	target := &pb.HoldRequest_Hold_Locks{Locks: &pb.HoldRequest_LockSet{Names: unique}}
	h, err := c.hold(ctx, &pb.HoldRequest_Hold{Target: target}, options)
	if err != nil {
		return nil, err
	}
	return &LockSet{h}, nil
}

// WithLocks runs work under the locks of [Client.LockAll], as [Client.WithLock] does. The loss of any of them
// cancels the context of work.
func (c *Client) WithLocks(ctx context.Context, names []string, work func(context.Context, *LockSet) error,
	options ...HoldOption) (err error) {
	if work == nil {
		return noFunction("WithLocks")
	}
	s, err := c.LockAll(ctx, names, options...)
	if err != nil {
		return err
	}
	defer func() { err = s.own().releaseAfter(err) }()
	return s.own().run(ctx, func(ctx context.Context, _ *Hold) error { return work(ctx, s) })
}
