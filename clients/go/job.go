package synod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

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
	return func(j *pb.JobSpec) { j.Attempts = clamped(count) }
}

// Retries sets how often a failed run is repeated, after growing delays: at most 20 times. The default is never.
func Retries(count int) JobOption {
	return func(j *pb.JobSpec) { j.Retries = clamped(count) }
}

// TimeLimit sets how long a run may take, at least 1 s. After that, its context ends, and it has failed. It
// keeps its lock until its work returns.
func TimeLimit(d time.Duration) JobOption {
	return func(j *pb.JobSpec) { j.TimeLimit = durationpb.New(d) }
}

// FinishWithin sets how long a run may continue when the context of its job ends or the client is closed. Only
// then does the context of its work end. The default is $SYNOD_FINISH_SECONDS, or 25 s. With 0, it ends at once.
func FinishWithin(d time.Duration) JobOption {
	return func(j *pb.JobSpec) { j.FinishWithin = durationpb.New(max(d, 0)) }
}

// Run is one run of a job. It holds the lock with the name of the job.
type Run struct{ *Hold }

// Planned returns the time of the schedule for which this run was started, or of its trigger, in UTC.
func (r *Run) Planned() time.Time { return r.grant.Planned.AsTime() }

// Attempt returns 1 for the first run of the planned time, and more if a run is repeated.
func (r *Run) Attempt() int { return int(r.grant.Attempt) }

// Triggered reports whether somebody has triggered this run, for the present or for a past time.
func (r *Run) Triggered() bool { return r.grant.Triggered }

// MarkFinished says that the work is complete. If it then returns nil, the run has succeeded, even if its context has
// ended meanwhile.
func (r *Run) MarkFinished() { r.session.locked(func() { r.finished = true }) }

// RunJob calls work for each run that this client gets. Call it in every replica: each planned time starts at
// most once. The schedule has the five fields of a CronJob, or is a word such as "@daily" or "@every 5m".
//
// Work is a block, as in [Client.WithLock]. Its run has succeeded if it returns nil, and failed if it returns an
// error or panics. If it ends in any way after its context has ended, the run is lost, unless it has called
// [Run.MarkFinished] and returns nil. An error is logged, and the job continues.
//
// RunJob returns nil when the context ends or the client is closed. It returns an error if the job is invalid or
// not allowed.
func (c *Client) RunJob(ctx context.Context, name, schedule string, work func(context.Context, *Run) error,
	options ...JobOption) error {
	request, err := jobRequest(name, schedule, work, options)
	if err != nil {
		return err
	}
	waiting, cancel := c.untilClose(ctx)
	defer cancel()
	logged := "" // the reason of the last refusal
	isOver := func() bool { return ctx.Err() != nil || c.takesRuns.Err() != nil }
	for !isOver() {
		h, err := c.hold(waiting, request, nil)
		if err == nil {
			logged = ""
			if earlier := c.giveWay(h); earlier != nil {
				select {
				case <-earlier.dropped:
				case <-waiting.Done():
				}
				continue
			}
			if err := h.perform(ctx, work); err != nil && h.failed() {
				c.log().Error("synod: a run of a job failed", "job", name, "error", err)
			}
			continue
		}
		switch refusal := c.failure(ctx, err); {
		case isOver() || errors.Is(err, ErrClosed):
		case refusal.isFinal():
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
// [Client.RunJob] does, and returns true with the error that [Client.WithLock] would return. A lost run always has
// an error. It returns false and nil if no run is due, another client has it, or an earlier one still works.
func (c *Client) RunDue(ctx context.Context, name, schedule string, work func(context.Context, *Run) error,
	options ...JobOption) (bool, error) {
	request, err := jobRequest(name, schedule, work, options)
	if err != nil {
		return false, err
	}
	waiting, cancel := c.untilClose(ctx)
	defer cancel()
	h, err := c.hold(waiting, request, []HoldOption{Wait(dueWait)})
	if errors.Is(err, errNotDue) || err == nil && c.giveWay(h) != nil {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, h.perform(ctx, work)
}

// giveWay leaves a granted run to others if the work of an earlier run of its job still runs in this client, as it
// can after a forced stop. It returns that run, or nil.
func (c *Client) giveWay(h *Hold) *Hold {
	for _, other := range c.runs() {
		if other != h && other.name == h.name {
			_ = h.release() // no work has started, so a loss does not matter
			return other
		}
	}
	return nil
}

// runs returns the runs whose work has not ended.
func (c *Client) runs() (runs []*Hold) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for s := range c.sessions {
		s.locked(func() {
			for _, h := range s.holds {
				if h.isJob && h.mayHaveWork() {
					runs = append(runs, h)
				}
			}
		})
	}
	return runs
}

// untilClose returns a context that also ends when Close begins.
func (c *Client) untilClose(ctx context.Context) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	end := func() { cancel(context.Cause(c.takesRuns)) }
	stop := context.AfterFunc(c.takesRuns, end)
	if c.takesRuns.Err() != nil {
		end()
	}
	return ctx, func() { stop(); cancel(nil) }
}

// finishRuns takes no further run. If a current one may finish, it returns a function that waits for that.
func (c *Client) finishRuns() (wait func()) {
	c.endRuns(ErrClosed)
	runs := c.runs()
	if !slices.ContainsFunc(runs, func(h *Hold) bool { return h.finishWithin > 0 }) {
		return nil
	}
	slices.SortFunc(runs, func(a, b *Hold) int { return cmp.Compare(a.finishWithin, b.finishWithin) })
	began := time.Now()
	return func() {
		for _, h := range runs {
			select {
			case <-h.ctx.Done():
			case <-time.After(h.finishWithin - time.Since(began)):
				h.session.locked(func() { h.session.lose(h, h.loss(closed())) })
			}
		}
	}
}

// delayed returns a context that ends some time after its parent.
func delayed(parent context.Context, d time.Duration) (context.Context, func()) {
	if d == 0 {
		return parent, func() {}
	}
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(parent))
	stop := context.AfterFunc(parent, func() {
		if pause(ctx, d) {
			cancel(context.Cause(parent))
		}
	})
	return ctx, func() { stop(); cancel(nil) }
}

func jobRequest(name, schedule string, work func(context.Context, *Run) error,
	options []JobOption) (*pb.HoldRequest_Hold, error) {
	if work == nil {
		return nil, noFunction("the job " + name)
	}
	job := &pb.JobSpec{Name: name, Schedule: schedule}
	err := applyOptions(options, job, "an option of the job")
	if err == nil && job.FinishWithin == nil {
		job.FinishWithin, err = defaultFinishWithin()
	}
	return &pb.HoldRequest_Hold{Target: &pb.HoldRequest_Hold_Job{Job: job}}, err
}

// defaultFinishWithin reads what the webhook has derived from the grace period of the pod.
func defaultFinishWithin() (*durationpb.Duration, error) {
	given := cmp.Or(os.Getenv("SYNOD_FINISH_SECONDS"), "25")
	seconds, err := strconv.ParseUint(given, 10, 31)
	if err != nil {
		return nil, invalid("SYNOD_FINISH_SECONDS is %q; allowed: a whole number of seconds, such as 25", given)
	}
	return &durationpb.Duration{Seconds: int64(seconds)}, nil
}

// perform runs work as a block, and waits until the sidecar has stored its outcome.
func (h *Hold) perform(ctx context.Context, work func(context.Context, *Run) error) (err error) {
	defer func() { err = h.releaseAfter(err) }()
	ctx, cancel := delayed(ctx, h.finishWithin)
	defer cancel()
	return h.run(ctx, func(ctx context.Context, _ *Hold) (err error) {
		hasReturned := false
		defer func() {
			failure := fmt.Sprintf("%.200v", err)
			if !hasReturned { // the caller may recover, and runtime.Goexit prints nothing
				failure = "the work has panicked, or ended its goroutine"
				h.session.client.log().Error("synod: "+failure+", which ends the job", "job", h.name)
			}
			isHeld, isComplete := h.Held(), false
			signal := cmp.Or(context.Cause(ctx), context.Cause(h.ctx))
			h.session.locked(func() {
				switch isComplete = signal == nil || h.finished; {
				case hasReturned && err == nil && isComplete:
					h.outcome = pb.JobOutcome_JOB_OUTCOME_SUCCEEDED
				case signal == nil:
					h.outcome, h.failure = pb.JobOutcome_JOB_OUTCOME_FAILED, strings.ToValidUTF8(failure, "?")
				case isHeld:
					h.cancelled = errors.Is(ctx.Err(), context.Canceled)
				}
			})
			if hasReturned && err == nil && !isComplete {
				err = signal
				h.session.client.log().Warn("synod: a run has returned after its signal, so it has not succeeded; if its work is complete, call MarkFinished", "job", h.name)
			}
		}()
		err = work(ctx, &Run{h})
		hasReturned = true
		return err
	})
}

func (h *Hold) failed() (failed bool) {
	h.session.locked(func() { failed = h.outcome == pb.JobOutcome_JOB_OUTCOME_FAILED })
	return failed
}
