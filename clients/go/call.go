package synod

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
)

// call makes a call that needs no session, when it is its turn.
func (c *Client) call(ctx context.Context, attempt func(context.Context) error) error {
	if err := c.awaitAgent(ctx); err != nil {
		return err
	}
	ctx, cancel := c.limited(ctx, 0)
	defer cancel()
	lane := c.conn.of(ctx)
	if !lane.take(ctx, unlimited) {
		return c.failure(ctx, ctx.Err())
	}
	defer lane.free()
	return c.retry(ctx, 0, func(token string) error { return attempt(withToken(ctx, token)) })
}

type method[Q, R any] func(context.Context, Q, ...grpc.CallOption) (R, error)

func read[Q, R any](ctx context.Context, c *Client, call method[Q, R], request Q) (response R, err error) {
	err = c.call(ctx, func(ctx context.Context) (err error) {
		response, err = call(ctx, request)
		return err
	})
	return response, err
}

// write is not repeated once it may have reached the sidecar, unless the sidecar says that it had no effect.
func write[Q proto.Message, R any](ctx context.Context, c *Client, call method[Q, R], request Q) (response R, err error) {
	attempt := func(ctx context.Context) (err error) {
		var reached peer.Peer
		response, err = call(ctx, request, grpc.Peer(&reached))
		if err == nil || reached.Addr == nil || errorInfo(err) != nil {
			return err
		}
		// gRPC refuses a message above its limit before the sidecar reads it.
		isTooLarge := status.Code(err) == codes.ResourceExhausted && proto.Size(request) > valueBytesMax
		return c.failure(ctx, err).withMaybeApplied(!isTooLarge)
	}
	err = counted(ctx, func() error { return c.call(ctx, attempt) })
	return response, err
}
