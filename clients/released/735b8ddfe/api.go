// Package released uses all that release 0.10.0 added to the Go client. It must compile with every later client.
package released

import (
	"context"
	"iter"

	synod "synod.dev/synod.git/clients/go"
)

var (
	_ error                                  = synod.ErrLocateTimeout
	_ func(bool) synod.LocateOption          = synod.LocalOnly
	_ func(*synod.Candidate) synod.Condition = synod.WhileLeader

	_ = synod.Batch{Revision: int64(0), Changes: []synod.Change{}}
)

var _ interface {
	Batches(context.Context, string, int64) iter.Seq2[synod.Batch, error]
	Cache(context.Context, string, func(map[string]synod.Value)) (*synod.Cache, error)
	Register(context.Context, string, []byte) (*synod.Registration, error)
	Transact(context.Context, func(*synod.Tx) error, ...synod.Condition) error
} = &synod.Client{}

var _ interface {
	Close() error
	Get(string) (synod.Value, error)
	IsCurrent() bool
	Values() (map[string]synod.Value, error)
} = &synod.Cache{}

var _ interface {
	Locate(context.Context, string, ...synod.LocateOption) (synod.Location, error)
} = &synod.Group{}

var _ interface {
	Context() context.Context
} = synod.Location{Shard: &synod.Shard{}, Owner: synod.Replica{}}

var _ interface {
	Close() error
	IsRegistered() bool
	Set(context.Context, []byte) error
} = &synod.Registration{}

var _ interface {
	Delete(string) error
	Get(string) ([]byte, error)
	Put(string, []byte) error
} = &synod.Tx{}
