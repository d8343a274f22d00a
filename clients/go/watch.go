package synod

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
)

// A watcher keeps one watch or observation going through outages.
type watcher struct {
	client     *Client
	name       string
	onCurrent  func(bool) // may be nil
	neverEnds  bool       // whether it also outlasts refusals
	current    bool
	wasCurrent bool // at any time
	logged     bool // whether the current outage was logged
	delay      time.Duration
}

// run repeats an attempt until it returns nil, because the program wants no more, or fails for good.
func (w *watcher) run(ctx context.Context, attempt func(context.Context) error) error {
	w.delay = retryDelay
	for {
		err := attempt(forWatch(ctx))
		w.setCurrent(false)
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return w.client.failure(ctx, ctx.Err())
		}
		if w.client.life.Err() != nil {
			return w.client.failure(w.client.life, w.client.life.Err())
		}
		if !w.neverEnds && !w.outlasts(err) {
			return err
		}
		if !w.logged {
			w.logged = true
			w.client.log().Warn("synod: a watch is not current; it will connect again", "name", w.name, "error", err)
		}
		pause(ctx, w.delay)
		w.delay = longer(w.delay)
	}
}

func (w *watcher) outlasts(err error) bool {
	var failure *Error
	switch {
	case !errors.As(err, &failure), !w.client.reached.Load(): // the endpoint may be wrong
		return false
	case failure.Reason == "CONNECTION_LIMIT": // a new watch may be one too many for this client
		return w.wasCurrent
	}
	return failure.isTemporary() || failure.Reason == "SLOW_CONSUMER"
}

func (w *watcher) setCurrent(current bool) {
	if current == w.current {
		return
	}
	w.current = current
	if current {
		w.wasCurrent, w.logged, w.delay = true, false, retryDelay
	}
	if w.onCurrent != nil {
		w.onCurrent(current)
	}
}

// follow passes the messages of a stream to apply, until that returns false or the stream fails.
func follow[Q, R any](ctx context.Context, w *watcher, open method[Q, grpc.ServerStreamingClient[R]], request Q,
	apply func(*R) bool) error {
	c := w.client
	token, err := c.token()
	if err != nil {
		return err
	}
	// An agent may interrupt this stream to move to a nearer member.
	streamCtx, cancel := context.WithCancel(metadata.AppendToOutgoingContext(withToken(ctx, token), "synod-resumes", "true"))
	defer cancel()
	silence := time.AfterFunc(patience, cancel) // a bookmark comes every second
	defer silence.Stop()
	stream, err := open(streamCtx, request)
	for err == nil {
		var message *R
		silence.Reset(patience)
		message, err = stream.Recv()
		silence.Stop()
		if err == nil {
			if !apply(message) {
				return nil
			}
			w.setCurrent(true)
		}
	}
	switch {
	case errorInfo(err) != nil:
		return c.failure(ctx, err)
	case streamCtx.Err() != nil:
		return c.silent()
	}
	return c.failure(ctx, err).asTemporary() // the next attempt begins with a read, which reports a lasting failure
}
