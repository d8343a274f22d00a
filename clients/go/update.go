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

// commitsMax is how often the writes of one attempt are sent, if compaction keeps overtaking them.
const commitsMax = 8

// Update stores the result of change for the value of a key, and returns it. If the key does not exist, change gets
// the zero Value. An error of change ends the call. So does a result of nil; an empty value is []byte{}. It is an
// error to call Update or [Client.Transact] of the same client in change.
//
// If somebody changes the key meanwhile, Update starts again after a pause, so change may be called several times.
// After the [Timeout], the error is [ErrRevisionMismatch]. At most one result is stored, and after an error none,
// unless the [Error] has MaybeApplied.
//
// Updates of one key in one client take turns. If change takes more than a second, the next update begins beside it,
// and gets twice the time. The wait for a turn counts against the Timeout only while no update of the client ends.
func (c *Client) Update(ctx context.Context, key string, change func(Value) ([]byte, error),
	conditions ...Condition) (stored Value, _ error) {
	if change == nil {
		return Value{}, noFunction("Update")
	}
	ctx, only := c.onlyFences(ctx, conditions)
	if only.err != nil {
		return Value{}, only.err
	}
	u := &updater{client: c, keys: []string{key}}
	err := u.run(ctx, func() error {
		found, err := u.get(ctx, key, 0)
		if err != nil {
			return err
		}
		current := valueOf(found.Value)
		if found.Found && current.Data == nil {
			current.Data = []byte{} // so that change may return it
		}
		var data []byte
		reads := func() []Compare { return []Compare{RevisionIs(key, "==", current.Revision)} }
		if err := u.compute(ctx, reads, func() (_ bool, err error) {
			if data, err = change(current); err == nil && data == nil {
				err = invalid("the function of Update returned nil, so nothing was stored; return []byte{} for an empty value, or an error to store nothing")
			}
			return true, err
		}); err != nil {
			return err
		}
		only.revision = &current.Revision
		ended := c.turns.call(u.turn)
		revision, err := c.put(ctx, key, data, only)
		ended()
		if err == nil {
			stored = Value{Data: data, Revision: revision}
		} else if errors.Is(err, ErrRevisionMismatch) && !maybeApplied(err) {
			return conflict{err}
		}
		return err
	})
	return stored, err
}

// conflict ends an attempt that has certainly stored nothing. The next one begins after a pause, if there is time.
type conflict struct{ error }

// errOutdated ends an attempt whose reads may be too old. The next one begins at once. A call has at most two of these.
var errOutdated = errors.New("synod: the reads of the attempt are outdated")

// updater is one call of Update or Transact.
//
// The first attempt reads without a quorum, because its write checks the reads anyway. If it writes nothing, a
// linearizable check takes the place of the write. After a conflict or a failed check, the reads are linearizable.
type updater struct {
	client     *Client
	keys       []string // those for the turn of the next attempt
	asksQuorum bool
	began      time.Time     // moves on by the time that does not count against the timeout
	turn       *turn         // the last one
	stalled    time.Duration // how long no update had ended when that turn began; 0 after the next request
}

func (u *updater) run(ctx context.Context, attempt func() error) error {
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
		if len(u.keys) > 0 && (!u.turn.covers(u.keys) || c.turns.isOver(u.turn)) {
			if err := u.awaitTurn(ctx); err != nil {
				return err
			}
		}
		err := attempt()
		if err == errOutdated {
			continue
		}
		lost, isConflict := err.(conflict)
		if !isConflict {
			if _, isOwn := errors.AsType[*Error](err); !isOwn { // a function that refuses its update is no outage
				c.turns.progress()
			}
			return err
		}
		if ctx.Err() != nil {
			return c.failure(ctx, ctx.Err())
		}
		if time.Since(u.began) >= c.callLimit() {
			return lost.error
		}
		u.asksQuorum = true
		c.turns.leaveIfOld(u.turn)
		pause(ctx, rand.N(longest))
		longest = min(2*longest, updatePauseMax)
	}
}

// compute runs the function of the program. If that fails, panics, or leads to no write, compute checks its reads.
func (u *updater) compute(ctx context.Context, reads func() []Compare, function func() (writes bool, _ error)) (err error) {
	writes := false
	defer func() {
		if writes && err == nil {
			return
		}
		if outdated := u.confirm(ctx, reads()); outdated != nil {
			_ = recover()
			err = outdated
		}
	}()
	writes, err = function()
	return err
}

// confirm returns nil if the reads were linearizable. If the sidecar refuses the check, the next attempt needs none.
func (u *updater) confirm(ctx context.Context, reads []Compare) error {
	if u.asksQuorum || len(reads) == 0 {
		return nil
	}
	u.asksQuorum = true
	ctx, cancel := u.limited(ctx)
	defer cancel()
	answer, err := u.client.check(ctx, reads, nil)
	if isOutage(err) {
		return err
	} else if !answer.GetSucceeded() {
		return errOutdated
	}
	return nil
}

func isOutage(err error) bool {
	failure, isOwn := errors.AsType[*Error](err)
	return isOwn && failure.isTemporary()
}

// awaitTurn gives the last turn up, and waits for one with all keys.
func (u *updater) awaitTurn(ctx context.Context) error {
	c, joined := u.client, time.Now()
	c.turns.leave(u.turn)
	u.keys = slices.Compact(slices.Sorted(slices.Values(u.keys)))
	u.turn = c.turns.join(slices.Clip(u.keys))
	for left := c.callLimit(); left > 0; left = c.callLimit() - time.Since(c.turns.lastProgress(joined)) {
		select {
		case <-u.turn.begun:
			progress := c.turns.lastProgress(joined)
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
	c := u.client
	return read(ctx, c, c.values().GetValue,
		&pb.GetValueRequest{Namespace: c.namespace, Key: sendable(key), AtRevision: revision, Read: u.readOptions(revision)})
}

func (u *updater) list(ctx context.Context, prefix string, revision int64) (Listing, error) {
	ctx, cancel := u.limited(ctx)
	defer cancel()
	c, listing := u.client, Listing{Revision: revision}
	for request := (&pb.ListValuesRequest{Namespace: c.namespace, Range: under(prefix), AtRevision: revision}); ; {
		request.Read = u.readOptions(listing.Revision)
		page, err := read(ctx, c, c.values().ListValues, request)
		listing = Listing{append(listing.Entries, entriesOf(page.GetValues())...), page.GetRevision()}
		if request.PageToken = page.GetNextPageToken(); request.PageToken == "" {
			return listing, err
		}
	}
}

// readOptions gets the revision of the first read of the attempt, or 0 for that read.
func (u *updater) readOptions(revision int64) *pb.ReadOptions {
	if revision == 0 && u.asksQuorum {
		return nil
	}
	return atLeast(revision)
}
