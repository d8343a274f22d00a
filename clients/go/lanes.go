package synod

import (
	"context"
	"errors"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
)

// lane is a connection, with the places for its calls.
type lane struct {
	conn *grpc.ClientConn
	places
}

// lanes carries all that needs no session. The sidecar limits the unread answers of a connection, so watches whose
// loops are busy would block plain calls. They have a lane of their own, also for their reads.
type lanes struct{ calls, watches lane }

// watchKey marks the context of a watch.
type watchKey struct{}

func forWatch(ctx context.Context) context.Context { return context.WithValue(ctx, watchKey{}, true) }

func (c *Client) newLanes() (*lanes, error) {
	// With these pings, gRPC replaces a connection that has become silent.
	pings := grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: patience, Timeout: patience / 2})
	calls, first := c.connect(pings)
	watches, second := c.connect(pings)
	return &lanes{lane{calls, make(places, callsMax)}, lane{watches, make(places, callsMax)}}, errors.Join(first, second)
}

func (l *lanes) of(ctx context.Context) lane {
	if ctx.Value(watchKey{}) != nil {
		return l.watches
	}
	return l.calls
}

func (l *lanes) Invoke(ctx context.Context, method string, request, response any, options ...grpc.CallOption) error {
	return l.of(ctx).conn.Invoke(ctx, method, request, response, options...)
}

func (l *lanes) NewStream(ctx context.Context, stream *grpc.StreamDesc, method string,
	options ...grpc.CallOption) (grpc.ClientStream, error) {
	return l.of(ctx).conn.NewStream(ctx, stream, method, options...)
}

func (l *lanes) close() {
	for _, conn := range []*grpc.ClientConn{l.calls.conn, l.watches.conn} {
		if conn != nil {
			_ = conn.Close() // it only fails if it is closed already
		}
	}
}
