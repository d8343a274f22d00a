package synod

import (
	"bytes"
	"context"
	"fmt"
	"iter"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// Leader describes the leader of an election.
type Leader struct {
	Identity string // the [Identity] of its client
	Value    []byte // see [Proclaim]
	Token    int64  // its fencing token
}

// Leader returns the leader of an election, or [ErrNotFound] if it has no candidate.
func (c *Client) Leader(ctx context.Context, name string) (Leader, error) {
	leader, err := c.leader(ctx, name)
	if err == nil && leader == nil {
		err = fmt.Errorf("%w: the election %s has no candidate", ErrNotFound, name)
	}
	return leaderOf(leader), err
}

func (c *Client) leader(ctx context.Context, name string) (*pb.Leader, error) {
	response, err := read(ctx, c, pb.NewElectionServiceClient(c.conn).GetLeader,
		&pb.GetLeaderRequest{Namespace: c.namespace, Name: name})
	return response.GetLeader(), err
}

// Observe yields the leader of an election: at once, and after each change. Its Token is 0 while there is none.
// It outlasts any outage and ends with an error, as [Client.Watch] does.
func (c *Client) Observe(ctx context.Context, name string) iter.Seq2[Leader, error] {
	return c.ObserveNotify(ctx, name, nil)
}

// ObserveNotify is like [Client.Observe], and calls onCurrent as [Client.WatchNotify] does.
func (c *Client) ObserveNotify(ctx context.Context, name string, onCurrent func(bool)) iter.Seq2[Leader, error] {
	request := &pb.ObserveElectionRequest{Namespace: c.namespace, Name: name}
	return func(yield func(Leader, error) bool) {
		current := &pb.Leader{FencingToken: -1} // differs from every first state
		apply := func(message *pb.ObserveElectionResponse) bool {
			previous := current
			current = leaderAfter(current, message)
			return current.GetFencingToken() == previous.GetFencingToken() &&
				bytes.Equal(current.GetValue(), previous.GetValue()) || yield(leaderOf(current), nil)
		}
		w := &watcher{client: c, name: name, onCurrent: onCurrent}
		err := w.run(ctx, func(ctx context.Context) error {
			if _, err := c.leader(ctx, name); err != nil { // waits for the sidecar, and reports a lasting failure
				return err
			}
			return follow(ctx, w, pb.NewElectionServiceClient(c.conn).ObserveElection, request, apply)
		})
		if err != nil {
			yield(Leader{}, err)
		}
	}
}

func leaderAfter(leader *pb.Leader, message *pb.ObserveElectionResponse) *pb.Leader {
	if message.State != nil {
		leader = message.State.Leader
	}
	for _, event := range message.Events {
		switch {
		case event.GetElected() != nil:
			leader = event.GetElected()
		case event.GetProclaimed() != nil:
			leader = event.GetProclaimed()
		case event.GetLeft().GetFencingToken() == leader.GetFencingToken():
			leader = nil
		}
	}
	return leader
}

func leaderOf(leader *pb.Leader) Leader {
	return Leader{Identity: leader.GetClaimant().GetIdentity(), Value: leader.GetValue(), Token: leader.GetFencingToken()}
}
