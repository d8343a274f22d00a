// Package released uses all that the released Go client exports. It must compile with every later client.
package released

import (
	"context"
	"iter"
	"log/slog"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	synod "synod.dev/synod.git/clients/go"
	pb "synod.dev/synod.git/clients/go/coordinationv1"
	"synod.dev/synod.git/clients/go/synodtest"
)

var (
	_ func(...synod.Option) *synod.Client  = synod.New
	_ func(int64) synod.Condition          = synod.IfRevision
	_ func(*synod.Hold) synod.Condition    = synod.WhileHeld
	_ func(int) synod.HoldOption           = synod.Permits
	_ func([]byte) synod.HoldOption        = synod.Proclaim
	_ func() synod.HoldOption              = synod.Shared
	_ func(time.Duration) synod.HoldOption = synod.Wait
	_ func(testing.TB) *synodtest.Sidecar  = synodtest.Start
	_ synod.Option                         = func(*synod.Client) {}
	_ synod.HoldOption                     = func(*pb.HoldRequest_Hold) {}

	_ = []func(string) synod.Option{synod.Endpoint, synod.Identity, synod.Namespace, synod.TokenFile}
	_ = []func(time.Duration) synod.Option{synod.TTL, synod.Timeout}
	_ = []error{synod.ErrLockLost, synod.ErrLockTimeout, synod.ErrReleased, synod.ErrNotLeader, synod.ErrNotFound,
		synod.ErrRevisionMismatch, synod.ErrClosed}
	_ = synod.Leader{Identity: string(""), Value: []byte{}, Token: int64(0)}
	_ = synod.Value{Data: []byte{}, Revision: int64(0)}
)

var (
	_ func(int) synod.JobOption           = synod.Attempts
	_ func(time.Duration) synod.JobOption = synod.CatchUp
	_ func(string) string                 = synod.Escape
	_ func(*slog.Logger) synod.Option     = synod.Logger
	_ func(string) synod.JobOption        = synod.Zone
	_ synod.JobOption                     = func(*pb.JobSpec) {}
)

var (
	_ func(time.Duration) synod.JobOption = synod.FinishWithin
	_ func(int) synod.JobOption           = synod.Retries
	_ func(time.Duration) synod.JobOption = synod.TimeLimit
)

var (
	_ error                          = synod.ErrShardMoved
	_ func(int) synod.GroupOption    = synod.MaxShards
	_ func([]byte) synod.GroupOption = synod.ReplicaValue
	_ func(int) synod.GroupOption    = synod.Shards
)

var _ interface {
	Owner(int) (synod.Replica, bool)
	OwnerOf(string) (synod.Replica, bool)
} = synod.GroupView{Shards: 1, Replicas: []synod.Replica{
	{ID: "a", Identity: "a", Value: []byte{}, Shards: []int{0}, ShardCount: 1, Leaving: true},
}}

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

var (
	_ error                                  = synod.ErrLocateTimeout
	_ func(bool) synod.LocateOption          = synod.LocalOnly
	_ func(*synod.Candidate) synod.Condition = synod.WhileLeader

	_ = synod.Batch{Revision: int64(0), Changes: []synod.Change{}}
)

var _ interface {
	Batches(context.Context, string, int64) iter.Seq2[synod.Batch, error]
	Bind(context.Context, string, []byte) (*synod.BoundKey, error)
	Cache(context.Context, string, func(map[string]synod.Value)) (*synod.Cache, error)
	Candidate(string, ...synod.HoldOption) *synod.Candidate
	Changes(context.Context, string, int64) iter.Seq2[synod.Change, error]
	Close() error
	Commit(context.Context, synod.Transaction, ...synod.Condition) (synod.CommitResult, error)
	Delete(context.Context, string, ...synod.Condition) (bool, error)
	DeletePrefix(context.Context, string, ...synod.Condition) (int, error)
	Get(context.Context, string) (synod.Value, error)
	GetAt(context.Context, string, int64) (synod.Value, error)
	Group(string, ...synod.GroupOption) *synod.Group
	Keys(context.Context, string) ([]string, error)
	Lead(context.Context, string, ...synod.HoldOption) (*synod.Hold, error)
	Leader(context.Context, string) (synod.Leader, error)
	List(context.Context, string) (synod.Listing, error)
	ListAt(context.Context, string, int64) (synod.Listing, error)
	Lock(context.Context, string, ...synod.HoldOption) (*synod.Hold, error)
	LockAll(context.Context, []string, ...synod.HoldOption) (*synod.LockSet, error)
	Observe(context.Context, string) iter.Seq2[synod.Leader, error]
	ObserveNotify(context.Context, string, func(bool)) iter.Seq2[synod.Leader, error]
	Pages(context.Context, string, int) iter.Seq2[synod.Listing, error]
	Put(context.Context, string, []byte, ...synod.Condition) (int64, error)
	Register(context.Context, string, []byte) (*synod.Registration, error)
	RunDue(context.Context, string, string, func(context.Context, *synod.Run) error, ...synod.JobOption) (bool, error)
	RunJob(context.Context, string, string, func(context.Context, *synod.Run) error, ...synod.JobOption) error
	Transact(context.Context, func(*synod.Tx) error, ...synod.Condition) error
	Update(context.Context, string, func(synod.Value) ([]byte, error), ...synod.Condition) (synod.Value, error)
	Watch(context.Context, string) iter.Seq2[map[string]synod.Value, error]
	WatchNotify(context.Context, string, func(bool)) iter.Seq2[map[string]synod.Value, error]
	WithLock(context.Context, string, func(context.Context, *synod.Hold) error, ...synod.HoldOption) error
	WithLocks(context.Context, []string, func(context.Context, *synod.LockSet) error, ...synod.HoldOption) error
} = &synod.Client{}

var _ interface {
	synod.Grant
	Context() context.Context
	EnsureHeld() error
	Fence() synod.Fence
	GuaranteedFor() time.Duration
	Held() bool
	Release() error
	Token() int64
} = &synod.Hold{}

var _ interface {
	Close() error
	Hold() (*synod.Hold, error)
	IfLeader(context.Context, func(context.Context, *synod.Hold) error) error
	IsLeader(context.Context) error
	WaitUntilElected(context.Context) (*synod.Hold, error)
	WhileLeading(context.Context, func(context.Context, *synod.Hold) error) error
} = &synod.Candidate{}

var _ interface {
	Error() string
	Unwrap() error
} = &synod.Error{Code: codes.OK, Reason: string(""), Message: string(""), MaybeApplied: bool(false)}

var _ interface {
	Client(testing.TB, ...synod.Option) *synod.Client
	Stop()
} = &synodtest.Sidecar{Endpoint: string(""), HTTPEndpoint: string("")}

var _ interface {
	Attempt() int
	Planned() time.Time
	Token() int64
} = &synod.Run{Hold: &synod.Hold{}}

var _ interface {
	Triggered() bool
} = &synod.Run{}

var _ interface {
	Join(context.Context) error
	Locate(context.Context, string, ...synod.LocateOption) (synod.Location, error)
	Owner(context.Context, int) (synod.Replica, error)
	Replicas(context.Context) ([]synod.Replica, error)
	Run(context.Context, func(context.Context, *synod.Shard) error) error
	ShardOf(string) int
	View(context.Context) (synod.GroupView, error)
	Watch(context.Context) iter.Seq2[synod.GroupView, error]
	WatchNotify(context.Context, func(bool)) iter.Seq2[synod.GroupView, error]
} = &synod.Group{}

var _ interface {
	LockName() string
	Moving() bool
	Number() int
} = &synod.Shard{Hold: &synod.Hold{}}

var _ interface {
	Context() context.Context
	EnsureHeld() error
	GuaranteedFor() time.Duration
	Held() bool
	Release() error
} = synod.Grant(nil)

var _ interface {
	synod.Grant
	Tokens() map[string]int64
} = &synod.LockSet{Grant: synod.Grant(nil)}

var _ interface {
	synod.Grant
	Revision() int64
} = &synod.BoundKey{Grant: synod.Grant(nil)}

var _ interface {
	Close() error
	Get(string) (synod.Value, error)
	IsCurrent() bool
	Values() (map[string]synod.Value, error)
} = &synod.Cache{}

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

var _ interface {
	CacheFrom(string, map[string][]byte, func(map[string]synod.Value)) (*synod.Cache, error)
	ForceClose() error
	RegisterWhileReady(context.Context, string, []byte) (*synod.Registration, error)
} = &synod.Client{}

var _ interface {
	CatchUp(context.Context) error
	Snapshot() (*synod.Snapshot, error)
	Snapshots(context.Context) iter.Seq[*synod.Snapshot]
	WaitFor(context.Context, int64) error
} = &synod.Cache{}

var _ interface {
	All() iter.Seq2[string, synod.Value]
	Get(string) (synod.Value, bool)
	Len() int
} = &synod.Snapshot{}

var _ interface {
	MarkFinished()
} = &synod.Run{}

var _ interface {
	List(string) (map[string][]byte, error)
} = &synod.Tx{}
