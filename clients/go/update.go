package synod

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// The range of the longest pause between two attempts of an update.
const (
	updatePauseMin = 10 * time.Millisecond
	updatePauseMax = 250 * time.Millisecond
)

// Update stores the result of change for the value of a key, and returns it. If the key does not exist, change gets
// the zero Value. An error of change ends the call. So does a result of nil; an empty value is []byte{}. It is an
// error to call Update or [Client.Transact] of the same client in change.
//
// If somebody changes the key meanwhile, Update starts again after a pause, so change may be called several times.
// After the [Timeout], the error is [ErrRevisionMismatch]. At most one result is stored, and after an error none,
// unless the [Error] has MaybeApplied.
//
// Updates of one key in one client take turns. A turn ends if change takes more than a second. The wait for a turn
// counts against the Timeout only while no update of the client succeeds.
func (c *Client) Update(ctx context.Context, key string, change func(Value) ([]byte, error),
	conditions ...Condition) (stored Value, _ error) {
	if change == nil {
		return Value{}, noFunction("Update")
	}
	ctx, only := c.onlyFences(ctx, conditions)
	if only.err != nil {
		return Value{}, only.err
	}
	u := &updater{client: c}
	err := u.run(ctx, []string{key}, func() (conflict bool, _ error) {
		found, err := u.get(ctx, key, 0)
		if err != nil {
			return false, err
		}
		current := valueOf(found.Value)
		if found.Found && current.Data == nil {
			current.Data = []byte{} // so that change may return it
		}
		data, err := change(current)
		if err != nil {
			return false, err
		}
		if data == nil {
			return false, invalid("the function of Update returned nil, so nothing was stored; return []byte{} for an empty value, or an error to store nothing")
		}
		only.revision = &current.Revision
		ended := c.turns.call(u.turn)
		revision, err := c.put(ctx, key, data, only)
		ended()
		if err == nil {
			stored = Value{Data: data, Revision: revision}
			c.turns.succeed(revision, key)
		}
		return errors.Is(err, ErrRevisionMismatch) && !maybeApplied(err), err
	})
	return stored, err
}

// updater is one call of Update or Transact.
type updater struct {
	client  *Client
	began   time.Time     // moves on by the time that does not count against the timeout
	turn    *turn         // the last one
	stalled time.Duration // how long no update had succeeded when that turn began; 0 after the next request
}

// run repeats an attempt that has certainly stored nothing because of a conflict. The keys are those that are known
// before the first one.
func (u *updater) run(ctx context.Context, keys []string, attempt func() (conflict bool, _ error)) error {
	c, caller := u.client, goroutine()
	if _, isNested := c.changing.LoadOrStore(caller, nil); isNested {
		return invalid("Update or Transact was called inside the function of another one, which may run several times; make all changes in one Transact")
	}
	defer c.changing.Delete(caller)
	if err := c.awaitAgent(ctx); err != nil {
		return err
	}
	u.began = time.Now()
	defer func() { c.turns.leave(u.turn) }()
	for longest := updatePauseMin; ; {
		if len(keys) > 0 && (u.turn == nil || c.turns.isOver(u.turn)) {
			if err := u.awaitTurn(ctx, keys); err != nil {
				return err
			}
		}
		before := u.turn
		conflict, err := attempt()
		if !conflict || time.Since(u.began) >= c.callLimit() {
			return err
		}
		if ctx.Err() != nil {
			return c.failure(ctx, ctx.Err())
		}
		if u.turn == before { // otherwise it has read without its turn, and the rival may be this client
			c.turns.leaveIfOld(u.turn)
			pause(ctx, rand.N(longest))
			longest = min(2*longest, updatePauseMax)
		}
		if u.turn != nil {
			keys = u.turn.keys
		}
	}
}

// awaitTurn gives the last turn up, and waits for one with its keys and these.
func (u *updater) awaitTurn(ctx context.Context, keys []string) error {
	c, joined := u.client, time.Now()
	if u.turn != nil {
		keys = slices.Concat(keys, u.turn.keys)
	}
	c.turns.leave(u.turn)
	u.turn = c.turns.join(slices.Compact(slices.Sorted(slices.Values(keys))))
	for left := c.callLimit(); left > 0; left = c.callLimit() - time.Since(c.turns.lastSuccess(joined)) {
		select {
		case <-u.turn.begun:
			progress := c.turns.lastSuccess(joined)
			u.began, u.stalled = u.began.Add(progress.Sub(joined)), time.Since(progress)
			return nil
		case <-ctx.Done():
			return c.failure(ctx, ctx.Err())
		case <-c.life.Done():
			return c.failure(c.life, c.life.Err())
		case <-time.After(left):
		}
	}
	failure := c.silent()
	failure.Message = "no update of this client has succeeded in time, and nothing was stored; check the sidecar at " +
		c.endpoint + ", its quorum, and whether the function of an update hangs"
	return failure
}

// limited returns the context of the next request, which keeps the turn. In an outage, that has only the time which
// the queue has left.
func (u *updater) limited(ctx context.Context) (context.Context, func()) {
	c, stalled := u.client, u.stalled
	u.stalled = 0
	ctx, cancel := context.WithCancelCause(ctx)
	limit := time.AfterFunc(max(c.callLimit()-stalled, time.Second), func() { cancel(c.silent()) })
	ended := c.turns.call(u.turn)
	return ctx, func() { ended(); limit.Stop(); cancel(nil) }
}

func (u *updater) get(ctx context.Context, key string, revision int64) (*pb.GetValueResponse, error) {
	ctx, cancel := u.limited(ctx)
	defer cancel()
	return u.client.get(ctx, key, revision)
}
