// Package released uses all that release 0.4.0 added to the Go client. It must compile with every later client.
package released

import (
	"context"
	"iter"
	"log/slog"
	"time"

	synod "synod.dev/synod.git/clients/go"
	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

var (
	_ func(int) synod.JobOption           = synod.Attempts
	_ func(time.Duration) synod.JobOption = synod.CatchUp
	_ func(string) string                 = synod.Escape
	_ func(*slog.Logger) synod.Option     = synod.Logger
	_ func(string) synod.JobOption        = synod.Zone
	_ synod.JobOption                     = func(*pb.JobSpec) {}
)

var _ interface {
	Keys(context.Context, string) ([]string, error)
	Observe(context.Context, string) iter.Seq2[synod.Leader, error]
	RunDue(context.Context, string, string, func(context.Context, *synod.Run) error, ...synod.JobOption) (bool, error)
	RunJob(context.Context, string, string, func(context.Context, *synod.Run) error, ...synod.JobOption) error
} = &synod.Client{}

var _ interface {
	GuaranteedFor() time.Duration
} = &synod.Hold{}

var _ interface {
	IfLeader(context.Context, func(context.Context, *synod.Hold) error) error
	WaitUntilElected(context.Context) (*synod.Hold, error)
	WhileLeading(context.Context, func(context.Context, *synod.Hold) error) error
} = &synod.Candidate{}

var _ interface {
	Attempt() int
	Planned() time.Time
	Token() int64
} = &synod.Run{Hold: &synod.Hold{}}
