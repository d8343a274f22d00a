package synod

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/peer"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// Value is the value of a key.
type Value struct {
	Data     []byte
	Revision int64 // of the put that stored it; see [IfRevision]
}

// A Condition must be true when a write is executed. Otherwise nothing is changed.
type Condition func(*conditions)

type conditions struct {
	revision *int64
	fences   []*pb.Fence
}

// IfRevision requires that the key has this revision; 0 means that it does not exist. Otherwise the error is
// [ErrRevisionMismatch].
func IfRevision(revision int64) Condition { return func(c *conditions) { c.revision = &revision } }

// WhileHeld requires that the fencing token of a hold is valid. Otherwise the error is [ErrLockLost].
func WhileHeld(h *Hold) Condition {
	return func(c *conditions) {
		c.fences = append(c.fences, &pb.Fence{Kind: h.kind, Name: h.name, FencingToken: h.token})
	}
}

func gather(all []Condition) (gathered conditions) {
	for _, condition := range all {
		condition(&gathered)
	}
	return gathered
}

// Get returns the value of a key, or [ErrNotFound].
func (c *Client) Get(ctx context.Context, key string) (Value, error) {
	response, err := read(ctx, c, c.values().GetValue, &pb.GetValueRequest{Namespace: c.namespace, Key: key})
	if err != nil {
		return Value{}, err
	}
	if !response.Found {
		return Value{}, fmt.Errorf("%w: the key %s does not exist", ErrNotFound, key)
	}
	return valueOf(response.Value), nil
}

// Put stores a value of at most 1 MiB, and returns its revision.
func (c *Client) Put(ctx context.Context, key string, data []byte, conditions ...Condition) (int64, error) {
	only := gather(conditions)
	response, err := write(ctx, c, c.values().PutValue, &pb.PutValueRequest{
		Namespace: c.namespace, Key: key, Value: data, IfModRevision: only.revision, Fences: only.fences})
	return response.GetRevision(), err
}

// Delete deletes a key, and reports whether it existed.
func (c *Client) Delete(ctx context.Context, key string, conditions ...Condition) (bool, error) {
	only := gather(conditions)
	response, err := write(ctx, c, c.values().DeleteValue, &pb.DeleteValueRequest{
		Namespace: c.namespace, Key: key, IfModRevision: only.revision, Fences: only.fences})
	return response.GetDeleted(), err
}

// Watch yields all values whose keys have a prefix: at once, and after each change. After a broken
// connection it continues with the current values, so it may skip states in between. It ends with an error,
// such as that of the context.
func (c *Client) Watch(ctx context.Context, prefix string) iter.Seq2[map[string]Value, error] {
	keys := &pb.KeyRange{Range: &pb.KeyRange_Prefix{Prefix: prefix}}
	return func(yield func(map[string]Value, error) bool) {
		ctx, cancel := c.bound(ctx)
		defer cancel(nil)
		for {
			view, revision, err := c.list(ctx, keys)
			if err == nil {
				if !yield(maps.Clone(view), nil) {
					return
				}
				if err = c.follow(ctx, keys, view, revision, yield); err == nil {
					return
				}
				if c.failure(ctx, err).Code == codes.Unavailable || errorInfo(err) == nil && ctx.Err() == nil {
					pause(ctx, retryDelay)
					continue // the next list reports a lasting failure
				}
			}
			failure := c.failure(ctx, err)
			if failure.Reason != "SLOW_CONSUMER" && failure.Reason != "REVISION_COMPACTED" {
				yield(nil, failure)
				return
			}
		}
	}
}

func (c *Client) list(ctx context.Context, keys *pb.KeyRange) (map[string]Value, int64, error) {
	view := map[string]Value{}
	request := &pb.ListValuesRequest{Namespace: c.namespace, Range: keys}
	for {
		page, err := read(ctx, c, c.values().ListValues, request)
		if err != nil {
			return nil, 0, err
		}
		for _, value := range page.Values {
			view[value.Key] = valueOf(value)
		}
		if request.PageToken = page.NextPageToken; request.PageToken == "" {
			return view, page.Revision, nil
		}
	}
}

// follow applies the changes after a revision. It returns nil if the loop of the caller has ended.
func (c *Client) follow(ctx context.Context, keys *pb.KeyRange, view map[string]Value, revision int64,
	yield func(map[string]Value, error) bool) error {
	token, err := c.token()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(withToken(ctx, token))
	defer cancel()
	silence := time.AfterFunc(patience, cancel) // a bookmark comes every second
	defer silence.Stop()
	stream, err := c.values().WatchValues(ctx,
		&pb.WatchValuesRequest{Namespace: c.namespace, Range: keys, StartRevision: revision + 1})
	if err != nil {
		return err
	}
	for {
		silence.Reset(patience)
		message, err := stream.Recv()
		if err != nil {
			return err
		}
		silence.Stop()
		for _, event := range message.GetChanges().GetEvents() {
			if put := event.GetPut(); put != nil {
				view[put.Key] = valueOf(put)
			} else {
				delete(view, event.GetDeletion().GetKey())
			}
		}
		if message.GetChanges() != nil && !yield(maps.Clone(view), nil) {
			return nil
		}
	}
}

func (c *Client) values() pb.ValueServiceClient { return pb.NewValueServiceClient(c.conn) }

func valueOf(stored *pb.KeyValue) Value {
	return Value{Data: stored.Value, Revision: stored.ModRevision}
}

type method[Q, R any] func(context.Context, Q, ...grpc.CallOption) (R, error)

func read[Q, R any](ctx context.Context, c *Client, call method[Q, R], request Q) (response R, err error) {
	err = c.repeat(ctx, func(ctx context.Context, token string) (err error) {
		response, err = call(withToken(ctx, token), request)
		return err
	})
	return response, err
}

// write is not repeated once it may have reached the sidecar, unless the sidecar says that it had no effect.
func write[Q, R any](ctx context.Context, c *Client, call method[Q, R], request Q) (response R, err error) {
	err = c.repeat(ctx, func(ctx context.Context, token string) (err error) {
		var reached peer.Peer
		response, err = call(withToken(ctx, token), request, grpc.Peer(&reached))
		if err == nil || reached.Addr == nil || errorInfo(err) != nil {
			return err
		}
		failure := *c.failure(ctx, err)
		// gRPC refuses a message above its limit before the sidecar reads it.
		failure.MaybeApplied = failure.Code != codes.ResourceExhausted
		return &failure
	})
	return response, err
}
