package synod

import (
	"context"
	"errors"
	"math"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/types/known/durationpb"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// dueWait covers a scheduler of the program whose clock is a little ahead of the sidecar's.
const dueWait = 2 * time.Second

// A JobOption changes when a job runs.
type JobOption func(*pb.JobSpec)

// Zone sets the time zone of the schedule, such as Europe/Berlin. The default is UTC.
func Zone(name string) JobOption { return func(j *pb.JobSpec) { j.Zone = name } }

// CatchUp sets how late a run may start. The default is one hour, or the length of an interval.
func CatchUp(d time.Duration) JobOption { return func(j *pb.JobSpec) { j.CatchUp = durationpb.New(d) } }

// Attempts sets how often a planned time may start if its runs are lost. The default is once.
func Attempts(count int) JobOption {
	return func(j *pb.JobSpec) { j.Attempts = int32(max(-1, min(count, math.MaxInt32))) }
}

// Run is one run of a job. It holds the lock with the name of the job.
type Run struct{ *Hold }

// Planned returns the time of the schedule for which this run was started, in UTC.
func (r *Run) Planned() time.Time { return r.grant.Planned.AsTime() }

// Attempt returns 1 for the first run of the planned time, and more if a lost run is repeated.
func (r *Run) Attempt() int { return int(r.grant.Attempt) }

// RunJob calls work for each run that this client gets. Call it in every replica: each planned time starts at
// most once. The schedule has the five fields of a CronJob, or is a word such as "@daily" or "@every 5m".
//
// Work is a block, as in [Client.WithLock]. Its run has succeeded if it returns nil, and failed if it returns an
// error or panics. If that happens after its context has ended, the run is lost. An error is logged, and the job
// continues.
//
// RunJob returns nil when the context ends or the client is closed. It returns an error if the job is invalid or
// not allowed, or if the sidecar is too old.
func (c *Client) RunJob(ctx context.Context, name, schedule string, work func(context.Context, *Run) error,
	options ...JobOption) error {
	waiting, cancel := c.bound(ctx)
	defer cancel(nil)
	logged := "" // the reason of the last refusal
	isOver := func() bool { return ctx.Err() != nil || c.life.Err() != nil }
	for !isOver() {
		h, err := c.hold(ctx, jobRequest(name, schedule, options), nil)
		if err == nil {
			logged = ""
			if err := h.perform(ctx, work); err != nil && h.failed() {
				c.log().Error("synod: a run of a job failed", "job", name, "error", err)
			}
			continue
		}
		switch refusal := c.failure(ctx, err); {
		case isOver() || errors.Is(err, ErrClosed):
		case refusal.Code == codes.InvalidArgument, refusal.Code == codes.PermissionDenied, refusal.Code == codes.Unimplemented:
			return err
		case refusal.Reason != logged:
			logged = refusal.Reason
			c.log().Error("synod: the job does not run, and keeps trying", "job", name, "error", err)
		}
		pause(waiting, campaignDelay)
	}
	if cause := context.Cause(c.life); cause != ErrClosed {
		return cause // an invalid option of the client, or nil
	}
	return nil
}

// RunDue is for programs that have their own scheduler. If this client gets a run within 2 s, it calls work as
// [Client.RunJob] does, and returns true with the error that [Client.WithLock] would return. It returns false
// and nil if no run is due, or another client has it.
func (c *Client) RunDue(ctx context.Context, name, schedule string, work func(context.Context, *Run) error,
	options ...JobOption) (bool, error) {
	h, err := c.hold(ctx, jobRequest(name, schedule, options), []HoldOption{Wait(dueWait)})
	if errors.Is(err, errNotDue) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, h.perform(ctx, work)
}

func jobRequest(name, schedule string, options []JobOption) *pb.HoldRequest_Hold {
	job := &pb.JobSpec{Name: name, Schedule: schedule}
	for _, option := range options {
		option(job)
	}
	return &pb.HoldRequest_Hold{Target: &pb.HoldRequest_Hold_Job{Job: job}}
}

// perform runs work as a block, and waits until the sidecar has stored its outcome.
func (h *Hold) perform(ctx context.Context, work func(context.Context, *Run) error) (err error) {
	defer func() { err = withLoss(err, h.Release()) }()
	return h.run(ctx, func(ctx context.Context, _ *Hold) (err error) {
		outcome := pb.JobOutcome_JOB_OUTCOME_FAILED
		defer func() {
			if outcome == pb.JobOutcome_JOB_OUTCOME_SUCCEEDED || h.Held() && ctx.Err() == nil {
				h.session.locked(func() { h.outcome = outcome })
			}
		}()
		if err = work(ctx, &Run{h}); err == nil {
			outcome = pb.JobOutcome_JOB_OUTCOME_SUCCEEDED
		}
		return err
	})
}

func (h *Hold) failed() (failed bool) {
	h.session.locked(func() { failed = h.outcome == pb.JobOutcome_JOB_OUTCOME_FAILED })
	return failed
}
