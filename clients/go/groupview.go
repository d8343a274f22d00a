package synod

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"reflect"
	"slices"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// Replica describes one participant of a group.
type Replica struct {
	ID         string // unique in the cluster; it changes each time the replica joins
	Identity   string // the [Identity] of its client
	Value      []byte // see [ReplicaValue]
	Shards     []int  // those that it holds, in ascending order
	ShardCount int    // the [Shards] that it asks for; it gets none while another number is in force
	Leaving    bool   // whether it gives its shards away, because it leaves the group
}

// GroupView is the state of a group.
type GroupView struct {
	Shards   int       // the number that is in force; 0 if no replica asks for shards
	Replicas []Replica // sorted by identity
}

// Owner returns the replica that holds a shard of the number that is in force, and false if there is none.
func (v GroupView) Owner(shard int) (Replica, bool) {
	for _, replica := range v.Replicas {
		if _, holds := slices.BinarySearch(replica.Shards, shard); holds && replica.ShardCount == v.Shards {
			return replica, true
		}
	}
	return Replica{}, false
}

// OwnerOf returns the owner of the shard of a key. This is right also while the number of shards changes.
func (v GroupView) OwnerOf(key string) (Replica, bool) {
	if v.Shards <= 0 {
		return Replica{}, false
	}
	return v.Owner(shardOf(key, v.Shards))
}

// Owner returns the replica that holds a shard, or [ErrNotFound]. If the group has a number of [Shards], replicas
// with another number do not count, because their keys differ.
func (g *Group) Owner(ctx context.Context, shard int) (Replica, error) {
	view, err := g.View(ctx)
	if err != nil {
		return Replica{}, err
	}
	if view.Shards = cmp.Or(g.shards, view.Shards); shard < 0 || view.Shards > 0 && shard >= view.Shards {
		return Replica{}, invalid("the shard is %d, but the group %s has %d shards, from 0", shard, g.name, view.Shards)
	}
	owner, found := view.Owner(shard)
	if !found {
		err = fmt.Errorf("%w: the shard %d of the group %s has no owner", ErrNotFound, shard, g.name)
	}
	return owner, err
}

// Replicas returns the live replicas, sorted by identity.
func (g *Group) Replicas(ctx context.Context) ([]Replica, error) {
	view, err := g.View(ctx)
	return view.Replicas, err
}

// View returns the replicas and their shards.
func (g *Group) View(ctx context.Context) (GroupView, error) {
	if g.mistake != nil {
		return GroupView{}, g.mistake
	}
	c := g.client
	response, err := read(ctx, c, pb.NewGroupServiceClient(c.conn).GetGroup,
		&pb.GetGroupRequest{Namespace: c.namespace, Name: g.name})
	return viewOf(response.GetGroup()), err
}

// Watch yields the state of the group: at once, and after it has changed. It outlasts any outage and ends with an
// error, as [Client.Watch] does.
func (g *Group) Watch(ctx context.Context) iter.Seq2[GroupView, error] {
	return g.WatchNotify(ctx, nil)
}

// WatchNotify is like [Group.Watch], and calls onCurrent as [Client.WatchNotify] does.
func (g *Group) WatchNotify(ctx context.Context, onCurrent func(bool)) iter.Seq2[GroupView, error] {
	c := g.client
	request := &pb.WatchGroupRequest{Namespace: c.namespace, Name: g.name}
	return func(yield func(GroupView, error) bool) {
		shown := GroupView{Shards: -1} // differs from every first state
		apply := func(message *pb.WatchGroupResponse) bool {
			if message.Group == nil {
				return true
			}
			previous := shown
			shown = viewOf(message.Group)
			return reflect.DeepEqual(shown, previous) || yield(viewOf(message.Group), nil) // the loop may change it
		}
		w := &watcher{client: c, name: g.name, onCurrent: onCurrent}
		err := w.run(ctx, func(ctx context.Context) error {
			if _, err := g.View(ctx); err != nil { // waits for the sidecar, and reports a lasting failure
				return err
			}
			return follow(ctx, w, pb.NewGroupServiceClient(c.conn).WatchGroup, request, apply)
		})
		if err != nil {
			yield(GroupView{}, err)
		}
	}
}

func viewOf(group *pb.Group) GroupView {
	view := GroupView{Shards: int(group.GetShards())}
	for _, r := range group.GetReplicas() {
		replica := Replica{ID: r.Id, Identity: r.Identity, Value: slices.Clone(r.Value), ShardCount: int(r.ShardCount),
			Leaving: r.State == pb.ReplicaState_REPLICA_STATE_LEAVING}
		for _, shard := range r.Shards {
			replica.Shards = append(replica.Shards, int(shard))
		}
		view.Replicas = append(view.Replicas, replica)
	}
	return view
}
