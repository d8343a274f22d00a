package synod

import (
	"context"
	"math"
	"math/rand/v2"
	"time"
)

const (
	retryDelay    = 50 * time.Millisecond
	retryDelayMax = time.Second
	// patience is how long the client waits for an answer that the sidecar gives within 5 s.
	patience = 10 * time.Second
	// openPatience is how long a sidecar that answers may take to open a session, which waits for the disks.
	openPatience = 30 * time.Second
	// answerDelayMax is how long the client waits for the sidecar to report the end of a wait.
	answerDelayMax = 1500 * time.Millisecond
	// unlimited is the longest wait, about 146 years, to which a delay can still be added.
	unlimited = time.Duration(math.MaxInt64 / 2)
)

// bound returns a context that also ends when the client is closed.
func (c *Client) bound(ctx context.Context) (context.Context, context.CancelCauseFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(c.life, func() { cancel(context.Cause(c.life)) })
	return ctx, func(cause error) { stop(); cancel(cause) }
}

// limited returns the context of a call with this wait for a grant, which is 0 for other calls. It sets no
// deadline, because the sidecar would then use all that time before it reports a missing quorum.
func (c *Client) limited(ctx context.Context, wait time.Duration) (context.Context, func()) {
	ctx, cancel := c.bound(ctx)
	timeout := time.AfterFunc(c.callLimit(), func() {
		if c.timeoutApplies(wait) {
			cancel(c.silent())
		}
	})
	if wait == 0 || wait == unlimited {
		return ctx, func() { timeout.Stop(); cancel(nil) }
	}
	limit := time.AfterFunc(wait+answerDelayMax, func() { cancel(c.silent()) })
	return ctx, func() { limit.Stop(); timeout.Stop(); cancel(nil) }
}

func (c *Client) callLimit() time.Duration { return max(c.timeout, time.Second) }

// timeoutApplies is true also for a wait while no sidecar has ever answered, because the endpoint may be wrong.
func (c *Client) timeoutApplies(wait time.Duration) bool { return wait == 0 || !c.reached.Load() }

// retry makes attempts until one succeeds, fails for good, may have been applied, or the time is over. The
// context is from limited.
func (c *Client) retry(ctx context.Context, wait time.Duration, attempt func(token string) error) error {
	began := time.Now()
	var previous *Error
	for delay := retryDelay; ; delay = longer(delay) {
		if c.life.Err() != nil {
			return c.failure(c.life, c.life.Err())
		}
		attempted := time.Now()
		token, err := c.token()
		if err == nil {
			err = ctx.Err()
		}
		if err == nil {
			err = attempt(token)
		}
		if err == nil {
			c.reached.Store(true)
			return nil
		}
		failure := c.failure(ctx, err)
		if isLate(failure) && previous != nil && ctx.Err() != nil && time.Since(attempted) < patience {
			return previous.withMaybeApplied(failure.MaybeApplied) // the limit has only cut the last attempt short
		}
		if !failure.isTemporary() || failure.MaybeApplied || ctx.Err() != nil ||
			c.timeoutApplies(wait) && time.Since(began) > c.timeout {
			return failure
		}
		previous = failure
		pause(ctx, delay)
	}
}

// longer returns the next delay. It is random, so that calls that failed together are not repeated together.
func longer(delay time.Duration) time.Duration { return min(delay+rand.N(delay), retryDelayMax) }

// pause returns false if the context ends first.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
