// Package released uses all that release 0.9.0 added to the Go client. It must compile with every later client.
package released

import (
	"context"
	"iter"
	"time"

	synod "synod.dev/synod.git/clients/go"
)

var (
	_ error                                 = synod.ErrRevisionCompacted
	_ func(time.Duration) synod.GroupOption = synod.ReturnWithin
	_ func(time.Duration) synod.GroupOption = synod.SettleAfter
	_ func(time.Duration) synod.GroupOption = synod.ShardsFinishWithin
	_ func(*synod.LockSet) synod.Condition  = synod.WhileAllHeld
	_ func(synod.Fence) synod.Condition     = synod.WhileValid
)

var (
	_ func(string, string, int64) synod.Compare  = synod.CreateRevisionIs
	_ func(string) synod.Compare                 = synod.Exists
	_ func(string) synod.Compare                 = synod.Missing
	_ func(string, string, int64) synod.Compare  = synod.RevisionIs
	_ func(string, string, []byte) synod.Compare = synod.ValueIs
	_ func(string, string, int64) synod.Compare  = synod.VersionIs
)

var (
	_ func(string) synod.Operation                      = synod.OpDelete
	_ func(string) synod.Operation                      = synod.OpDeletePrefix
	_ func(string) synod.Operation                      = synod.OpGet
	_ func(string, int) synod.Operation                 = synod.OpList
	_ func(string, []byte) synod.Operation              = synod.OpPut
	_ func(string, []byte, synod.Grant) synod.Operation = synod.OpPutBound
)

var _ interface {
	Bind(context.Context, string, []byte) (*synod.BoundKey, error)
	Changes(context.Context, string, int64) iter.Seq2[synod.Change, error]
	Commit(context.Context, synod.Transaction, ...synod.Condition) (synod.CommitResult, error)
	DeletePrefix(context.Context, string, ...synod.Condition) (int, error)
	GetAt(context.Context, string, int64) (synod.Value, error)
	List(context.Context, string) (synod.Listing, error)
	ListAt(context.Context, string, int64) (synod.Listing, error)
	LockAll(context.Context, []string, ...synod.HoldOption) (*synod.LockSet, error)
	Pages(context.Context, string, int) iter.Seq2[synod.Listing, error]
	Update(context.Context, string, func(synod.Value) ([]byte, error), ...synod.Condition) (synod.Value, error)
	WithLocks(context.Context, []string, func(context.Context, *synod.LockSet) error, ...synod.HoldOption) error
} = &synod.Client{}

var _ interface {
	Context() context.Context
	EnsureHeld() error
	GuaranteedFor() time.Duration
	Held() bool
	Release() error
} = synod.Grant(nil)

var _ interface {
	synod.Grant
	Fence() synod.Fence
} = &synod.Hold{}

var _ interface {
	synod.Grant
	Tokens() map[string]int64
} = &synod.LockSet{Grant: synod.Grant(nil)}

var _ interface {
	synod.Grant
	Revision() int64
} = &synod.BoundKey{Grant: synod.Grant(nil)}

var (
	number  int64
	count   int
	entry   = synod.Entry{Key: "a", Value: synod.Value{}, CreateRevision: number, Version: number, Bound: true}
	entries = []synod.Entry{entry}

	_ = synod.Fence{Name: "a", Token: number, Election: true}
	_ = synod.Listing{Entries: entries, Revision: number}
	_ = synod.Change{Key: "a", Revision: number, Entry: &entry}
	_ = synod.Transaction{When: []synod.Compare{}, Then: []synod.Operation{}, Otherwise: []synod.Operation{}}
	_ = synod.CommitResult{Succeeded: true, Revision: number, Results: []synod.Result{
		{Entries: entries, Count: count, More: true},
	}}
)
