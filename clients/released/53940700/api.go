// Package released uses all that release 0.5.0 added to the Go client. It must compile with every later client.
package released

import (
	"time"

	synod "synod.dev/synod.git/clients/go"
)

var (
	_ func(time.Duration) synod.JobOption = synod.FinishWithin
	_ func(int) synod.JobOption           = synod.Retries
	_ func(time.Duration) synod.JobOption = synod.TimeLimit
)

var _ interface {
	Triggered() bool
} = &synod.Run{}
