package synod

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// Candidate stands in an election in the background, and again after each loss. It is an Elector of gocron.
type Candidate struct {
	stop context.CancelCauseFunc
	done chan struct{}

	mu      sync.Mutex
	hold    *Hold // the last leadership
	failure error // of the last campaign, while the next one has not succeeded
}

// Candidate starts to campaign, until the candidate or the client is closed.
func (c *Client) Candidate(name string, options ...HoldOption) *Candidate {
	ctx, stop := c.bound(context.Background())
	k := &Candidate{stop: stop, done: make(chan struct{})}
	go func() {
		defer close(k.done)
		for ctx.Err() == nil {
			h, err := c.Lead(ctx, name, options...)
			k.mu.Lock()
			k.hold, k.failure = h, err
			k.mu.Unlock()
			if err != nil {
				pause(ctx, time.Second)
				continue
			}
			select {
			case <-h.Context().Done():
			case <-ctx.Done():
				_ = h.Release() // a loss does not matter any more
			}
		}
	}()
	return k
}

// Hold returns the current leadership, for its token and its context. Without one, the error is
// [ErrNotLeader], and also wraps the error of the last campaign if that failed.
func (k *Candidate) Hold() (*Hold, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	switch {
	case k.failure != nil:
		return nil, fmt.Errorf("%w; its last campaign failed: %w", ErrNotLeader, k.failure)
	case k.hold == nil || !k.hold.Held():
		return nil, ErrNotLeader
	}
	return k.hold, nil
}

// IsLeader returns nil while the candidate leads, and otherwise the error of [Candidate.Hold].
func (k *Candidate) IsLeader(context.Context) error {
	_, err := k.Hold()
	return err
}

// Close leaves the election.
func (k *Candidate) Close() error {
	k.stop(errors.New("the candidate is closed"))
	<-k.done
	return nil
}

// Leader describes the leader of an election.
type Leader struct {
	Identity string // the [Identity] of its client
	Value    []byte // see [Proclaim]
	Token    int64  // its fencing token
}

// Leader returns the leader of an election, or [ErrNotFound] if it has no candidate.
func (c *Client) Leader(ctx context.Context, name string) (Leader, error) {
	response, err := read(ctx, c, pb.NewElectionServiceClient(c.conn).GetLeader,
		&pb.GetLeaderRequest{Namespace: c.namespace, Name: name})
	if err != nil {
		return Leader{}, err
	}
	if response.Leader == nil {
		return Leader{}, fmt.Errorf("%w: the election %s has no candidate", ErrNotFound, name)
	}
	leader := response.Leader
	return Leader{Identity: leader.Claimant.GetIdentity(), Value: leader.Value, Token: leader.FencingToken}, nil
}
