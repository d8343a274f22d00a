// Package released uses all that the Go client of release 0.3.0 exports. It must compile with every later client.
package released

import (
	"context"
	"iter"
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

var _ interface {
	Candidate(string, ...synod.HoldOption) *synod.Candidate
	Close() error
	Delete(context.Context, string, ...synod.Condition) (bool, error)
	Get(context.Context, string) (synod.Value, error)
	Lead(context.Context, string, ...synod.HoldOption) (*synod.Hold, error)
	Leader(context.Context, string) (synod.Leader, error)
	Lock(context.Context, string, ...synod.HoldOption) (*synod.Hold, error)
	Put(context.Context, string, []byte, ...synod.Condition) (int64, error)
	Watch(context.Context, string) iter.Seq2[map[string]synod.Value, error]
	WithLock(context.Context, string, func(context.Context, *synod.Hold) error, ...synod.HoldOption) error
} = &synod.Client{}

var _ interface {
	Context() context.Context
	EnsureHeld() error
	Held() bool
	Release() error
	Token() int64
} = &synod.Hold{}

var _ interface {
	Close() error
	Hold() (*synod.Hold, error)
	IsLeader(context.Context) error
} = &synod.Candidate{}

var _ interface {
	Error() string
	Unwrap() error
} = &synod.Error{Code: codes.OK, Reason: string(""), Message: string(""), MaybeApplied: bool(false)}

var _ interface {
	Client(testing.TB, ...synod.Option) *synod.Client
	Stop()
} = &synodtest.Sidecar{Endpoint: string(""), HTTPEndpoint: string("")}
