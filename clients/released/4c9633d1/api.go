// Package released uses all that release 0.8.0 added to the Go client. It must compile with every later client.
package released

import (
	"context"
	"iter"

	synod "synod.dev/synod.git/clients/go"
)

var (
	_ error                          = synod.ErrShardMoved
	_ func(int) synod.GroupOption    = synod.MaxShards
	_ func([]byte) synod.GroupOption = synod.ReplicaValue
	_ func(int) synod.GroupOption    = synod.Shards
)

var _ interface {
	Group(string, ...synod.GroupOption) *synod.Group
	ObserveNotify(context.Context, string, func(bool)) iter.Seq2[synod.Leader, error]
	WatchNotify(context.Context, string, func(bool)) iter.Seq2[map[string]synod.Value, error]
} = &synod.Client{}

var _ interface {
	Join(context.Context) error
	Owner(context.Context, int) (synod.Replica, error)
	Replicas(context.Context) ([]synod.Replica, error)
	Run(context.Context, func(context.Context, *synod.Shard) error) error
	ShardOf(string) int
	View(context.Context) (synod.GroupView, error)
	Watch(context.Context) iter.Seq2[synod.GroupView, error]
	WatchNotify(context.Context, func(bool)) iter.Seq2[synod.GroupView, error]
} = &synod.Group{}

var _ interface {
	Owner(int) (synod.Replica, bool)
	OwnerOf(string) (synod.Replica, bool)
} = synod.GroupView{Shards: 1, Replicas: []synod.Replica{
	{ID: "a", Identity: "a", Value: []byte{}, Shards: []int{0}, ShardCount: 1, Leaving: true},
}}

var _ interface {
	LockName() string
	Moving() bool
	Number() int
} = &synod.Shard{Hold: &synod.Hold{}}
