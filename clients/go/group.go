package synod

import (
	"bytes"
	"context"
	"fmt"
	"hash/crc32"
	"math"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/types/known/durationpb"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

const shardsMax, replicaValueBytesMax = 1024, 512

// Group is a set of replicas that all work, and share a fixed number of shards evenly. Each shard has at most one
// owner.
type Group struct {
	client            *Client
	name              string
	shards, maxShards int
	value             []byte
	mistake           error // in its options

	finishWithin, settleAfter, returnWithin *durationpb.Duration // nil for the default
}

// A GroupOption changes how a replica joins a group. [Group.Run] and [Group.Join] check it.
type GroupOption func(*Group)

// Shards sets the number of shards, at most 1,024. Without shards, a group only lists its replicas.
func Shards(count int) GroupOption { return func(g *Group) { g.shards = count } }

// MaxShards limits the shards of this replica. The default of 0 is no limit.
func MaxShards(count int) GroupOption { return func(g *Group) { g.maxShards = count } }

// ReplicaValue sets what others read of this replica, such as its address; at most 512 bytes.
func ReplicaValue(value []byte) GroupOption {
	value = bytes.Clone(value)
	return func(g *Group) { g.value = value }
}

// ShardsFinishWithin sets how long the work may take to end when the replica leaves, at most 24 hours. The default
// is one [TTL]. Give the pod a longer grace period.
func ShardsFinishWithin(d time.Duration) GroupOption {
	return func(g *Group) { g.finishWithin = durationpb.New(d) }
}

// SettleAfter sets how long the replica waits before it takes shards from others, at most an hour. The default is
// 10 s.
func SettleAfter(d time.Duration) GroupOption {
	return func(g *Group) { g.settleAfter = durationpb.New(d) }
}

// ReturnWithin sets how long the shards of the replica wait for one with the same [Identity] after it has left or
// died, at most an hour. By default, they move at once.
func ReturnWithin(d time.Duration) GroupOption {
	return func(g *Group) { g.returnWithin = durationpb.New(d) }
}

// Group returns a group without joining it.
func (c *Client) Group(name string, options ...GroupOption) *Group {
	g := &Group{client: c, name: name}
	g.mistake = applyOptions(options, g, "an option of the group")
	return g
}

// Run joins the group, and calls work in a new goroutine for each shard that this replica gets. It joins again
// after each outage. A client has at most one replica in a group.
//
// Work is a block, as in [Client.WithLock], and should run until its context ends. If the cause is [ErrShardMoved],
// the shard stays held until work returns. Work that returns or panics before that starts again after a pause,
// and in another replica if it keeps failing. Its error or panic is logged.
//
// When the context ends or the client is closed, the replica leaves: each shard moves to another replica when its
// work has returned. After [ShardsFinishWithin], the holds of the remaining shards end too, and Run waits for their
// work for at most one TTL. It then returns nil, but no shard moves while its work runs. Run returns an error if the
// first join is invalid or not allowed.
func (g *Group) Run(ctx context.Context, work func(context.Context, *Shard) error) error {
	if g.shards == 0 || work == nil {
		return invalid("the group %s has no shards or no work; set Shards and pass a function, or call Join", g.name)
	}
	return g.takePart(ctx, work)
}

// Join keeps this client in a group without shards, and returns as [Group.Run] does.
func (g *Group) Join(ctx context.Context) error {
	if g.shards != 0 {
		return invalid("the group %s has shards, which need work; call Run instead of Join", g.name)
	}
	return g.takePart(ctx, nil)
}

// ShardOf returns the shard of a key: its CRC-32, modulo the number of [Shards]. It is the same in all clients.
// It panics if the group has no shards.
func (g *Group) ShardOf(key string) int {
	if g.shards <= 0 {
		panic(invalid("the group %s has %d shards; set 1 to 1024 with Shards", g.name, g.shards))
	}
	return shardOf(key, g.shards)
}

func shardOf(key string, count int) int {
	return int(int64(crc32.ChecksumIEEE([]byte(key))) % int64(count))
}

func (g *Group) request(previousShards []int32) *pb.HoldRequest_Hold {
	spec := &pb.GroupSpec{Name: g.name, Shards: clamped(g.shards), MaxShards: clamped(g.maxShards),
		PreviousShards: previousShards, FinishWithin: g.finishWithin, SettleAfter: g.settleAfter,
		ReturnWithin: g.returnWithin}
	return &pb.HoldRequest_Hold{Target: &pb.HoldRequest_Hold_Group{Group: spec}, Value: g.value}
}

// clamped keeps a count that is too large or negative invalid, so that the sidecar refuses it.
func clamped(count int) int32 { return int32(max(-1, min(count, math.MaxInt32))) }

// checkOptions repeats checks of the sidecar, which answers only when it has a quorum.
func (g *Group) checkOptions() error {
	switch {
	case g.mistake != nil:
		return g.mistake
	case g.shards < 0 || g.shards > shardsMax:
		return invalid("Shards is %d; allowed: 0 to %d", g.shards, shardsMax)
	case g.maxShards < 0 || g.maxShards > shardsMax:
		return invalid("MaxShards is %d; allowed: 0 to %d", g.maxShards, shardsMax)
	case !isAtMost(g.finishWithin, 24*time.Hour):
		return invalid("ShardsFinishWithin is %v; allowed: 0 to 24h", g.finishWithin.AsDuration())
	case !isAtMost(g.settleAfter, time.Hour):
		return invalid("SettleAfter is %v; allowed: 0 to 1h", g.settleAfter.AsDuration())
	case !isAtMost(g.returnWithin, time.Hour):
		return invalid("ReturnWithin is %v; allowed: 0 to 1h", g.returnWithin.AsDuration())
	case len(g.value) > replicaValueBytesMax:
		return &Error{Code: codes.InvalidArgument, Reason: "VALUE_TOO_LARGE",
			Message: fmt.Sprintf("ReplicaValue has %d bytes; allowed: at most %d", len(g.value), replicaValueBytesMax)}
	}
	return nil
}

func isAtMost(d *durationpb.Duration, limit time.Duration) bool {
	return d.AsDuration() >= 0 && d.AsDuration() <= limit
}

func invalid(format string, arguments ...any) *Error {
	return &Error{Code: codes.InvalidArgument, Reason: "ARGUMENT_INVALID", Message: fmt.Sprintf(format, arguments...)}
}
