package synod_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	synod "synod.dev/synod.git/clients/go"
	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// scriptedReplica is a replica of a scripted sidecar.
type scriptedReplica struct {
	*script
	result         chan error
	started        chan struct{}
	place, waiting int64
}

func goReplica(s *script, c *synod.Client, work shardWork) *scriptedReplica {
	r := &scriptedReplica{script: s, started: make(chan struct{}, 16)}
	r.result = inGoroutine(func() error {
		return c.Group("orders", synod.Shards(64)).Run(s.t.Context(), func(ctx context.Context, shard *synod.Shard) error {
			r.started <- struct{}{}
			return work(ctx, shard)
		})
	})
	return r
}

// expectJoin skips drops, and returns the id of the hold.
func (r *scriptedReplica) expectJoin(previousShards ...int32) int64 {
	r.t.Helper()
	request := <-r.requests
	for request.GetDrop() != nil {
		request = <-r.requests
	}
	if group := request.GetHold().GetGroup(); group == nil || !slices.Equal(group.PreviousShards, previousShards) {
		r.t.Fatalf("got %v, want a join with the shards %v", request, previousShards)
	}
	return request.GetHold().Id
}

func (r *scriptedReplica) admit(id int64) {
	r.place = r.grant(id, 0)
	r.waiting = r.hold()
}

func (r *scriptedReplica) grantShard(shard int32) (id int64) {
	granted := &pb.HoldResponse_Granted{Id: r.waiting, FencingToken: r.waiting, Shard: shard}
	r.send(&pb.HoldResponse{Message: &pb.HoldResponse_Granted_{Granted: granted}})
	id, r.waiting = r.waiting, r.hold()
	<-r.started
	return id
}

func (r *scriptedReplica) move(id int64) int64 {
	r.send(&pb.HoldResponse{Message: &pb.HoldResponse_Stop_{Stop: &pb.HoldResponse_Stop{Id: id, Reason: "MOVED"}}})
	return id
}

func TestTheShardOfAKeyIsItsCRC32ModuloTheCount(t *testing.T) {
	c := synod.New()
	defer c.Close()
	group := c.Group("orders", synod.Shards(1000))
	if plain, other := group.ShardOf("tenant-17"), group.ShardOf("größe-東京"); plain != 806 || other != 571 {
		t.Fatalf("got %d and %d", plain, other)
	}
}

func TestOptionsBeyondTheirLimitsAreRefusedWithoutTheSidecar(t *testing.T) {
	_, c := startScript(t) // it answers no hold
	run := func(option synod.GroupOption) error {
		return c.Group("orders", synod.Shards(8), option).Run(t.Context(), untilSignal)
	}
	hasReason(t, run(synod.Shards(1025)), "ARGUMENT_INVALID", "Shards is 1025")
	hasReason(t, run(synod.MaxShards(-1)), "ARGUMENT_INVALID", "MaxShards is -1")
	hasReason(t, run(synod.ReplicaValue(make([]byte, 513))), "VALUE_TOO_LARGE", "512")
}

func TestAServiceThatTheSidecarLacksEndsARead(t *testing.T) {
	_, c := startScript(t)
	hasReason(t, second(c.Group("orders").Replicas(t.Context())), "UNIMPLEMENTED", "does not support this request")
}

func TestMissingRightsEndOnlyTheFirstJoin(t *testing.T) {
	s, c := startScript(t)
	r := goReplica(s, c, untilSignal)
	r.end(r.expectJoin(), "PERMISSION_DENIED", "PERMISSION_DENIED")
	hasReason(t, <-r.result, "PERMISSION_DENIED", "")

	r = goReplica(s, c, untilSignal)
	r.admit(r.expectJoin())
	r.end(r.place, "CLAIM_LOST", "ABORTED")
	r.end(r.expectJoin(), "PERMISSION_DENIED", "PERMISSION_DENIED")
	r.expectJoin()
}

func TestTheSignalOfAMoveIsNoFailureButAnotherErrorIs(t *testing.T) {
	s, c := startScript(t)
	r := goReplica(s, c, func(ctx context.Context, shard *synod.Shard) error {
		if <-ctx.Done(); shard.Number() == 1 {
			return fmt.Errorf("cannot poll: %w", ctx.Err())
		}
		return errors.New("the disk is full")
	})
	r.admit(r.expectJoin())
	r.confirm(r.move(r.grantShard(1)), "SUCCEEDED")
	r.confirm(r.move(r.grantShard(2)), "FAILED")
}

func TestWorkCannotReleaseItsShardAndSoHideItsFailure(t *testing.T) {
	s, c := startScript(t)
	r := goReplica(s, c, func(ctx context.Context, shard *synod.Shard) error {
		defer shard.Release()
		<-ctx.Done()
		return errors.New("the disk is full")
	})
	r.admit(r.expectJoin())
	r.confirm(r.move(r.grantShard(1)), "FAILED")
}

func TestAReplicaJoinsAgainWithTheShardsThatItHasLost(t *testing.T) {
	s, c := startScript(t)
	r := goReplica(s, c, untilSignal)
	loseAll := func(ids ...int64) {
		for _, id := range append(ids, r.place) {
			r.end(id, "CLAIM_LOST", "ABORTED")
		}
	}
	r.admit(r.expectJoin())
	r.confirm(r.move(r.grantShard(8)), "SUCCEEDED")
	loseAll(r.grantShard(7), r.grantShard(9))
	r.admit(r.expectJoin(7, 9))
	loseAll()
	r.admit(r.expectJoin(7, 9))
	loseAll(r.grantShard(3))
	r.expectJoin(3)
}

func TestAReplicaThatIsCancelledWhileItJoinsWaitsUntilItHasLeft(t *testing.T) {
	s, c := startScript(t)
	ctx, cancel := context.WithCancel(t.Context())
	result := inGoroutine(func() error { return c.Group("web").Join(ctx) })
	id := s.hold()
	cancel()
	s.expectDrop(id, "UNSPECIFIED")
	s.confirmLate(id, result)
}
