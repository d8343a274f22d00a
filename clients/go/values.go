package synod

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

const valueBytesMax = 1 << 20

// Value is the value of a key.
type Value struct {
	Data     []byte
	Revision int64 // of the put that stored it; see [IfRevision]
}

// BoundKey is a key that exists until it is released or its session ends. Its context also ends, with
// [ErrLockLost], if another write changes the key.
type BoundKey struct{ Grant }

// Revision returns the revision at which the key was stored.
func (k *BoundKey) Revision() int64 { return k.own().token }

// Get returns the value of a key, or [ErrNotFound].
func (c *Client) Get(ctx context.Context, key string) (Value, error) { return c.GetAt(ctx, key, 0) }

// GetAt returns the value that a key had at a revision; 0 means the newest. If that history is gone, the error is
// [ErrRevisionCompacted].
func (c *Client) GetAt(ctx context.Context, key string, revision int64) (Value, error) {
	response, err := c.get(ctx, key, revision)
	if err != nil {
		return Value{}, err
	}
	if !response.Found {
		return Value{}, notFound(key)
	}
	return valueOf(response.Value), nil
}

func (c *Client) get(ctx context.Context, key string, revision int64) (*pb.GetValueResponse, error) {
	return read(ctx, c, c.values().GetValue,
		&pb.GetValueRequest{Namespace: c.namespace, Key: sendable(key), AtRevision: revision})
}

func notFound(key string) error { return fmt.Errorf("%w: the key %s does not exist", ErrNotFound, key) }

// Put stores a value of at most 1 MiB, and returns its revision.
func (c *Client) Put(ctx context.Context, key string, data []byte, conditions ...Condition) (int64, error) {
	ctx, only := c.gather(ctx, conditions)
	return c.put(ctx, key, data, only)
}

func (c *Client) put(ctx context.Context, key string, data []byte, only conditions) (int64, error) {
	if err := cmp.Or(only.err, checkSize(data)); err != nil {
		return 0, err
	}
	response, err := write(ctx, c, c.values().PutValue, &pb.PutValueRequest{
		Namespace: c.namespace, Key: sendable(key), Value: data, IfModRevision: only.revision, Fences: only.fences})
	return response.GetRevision(), err
}

// Bind stores a value of at most 4 KiB, which is deleted at its release, and when the session of this client ends.
// It replaces an existing value. The context only limits the wait for the cluster. After an error the key is not
// bound, but with MaybeApplied its previous value may be gone. To stay bound, use [Client.Register].
func (c *Client) Bind(ctx context.Context, key string, data []byte) (*BoundKey, error) {
	if err := checkSize(data); err != nil {
		return nil, err
	}
	var h *Hold
	err := counted(ctx, func() (err error) {
		h, err = c.hold(ctx, keyRequest(key, data), nil)
		return err
	})
	if err != nil {
		return nil, err
	}
	return &BoundKey{h}, nil
}

func keyRequest(key string, data []byte) *pb.HoldRequest_Hold {
	return &pb.HoldRequest_Hold{Target: &pb.HoldRequest_Hold_Key{Key: sendable(key)}, Value: data}
}

// Delete deletes a key, and reports whether it existed.
func (c *Client) Delete(ctx context.Context, key string, conditions ...Condition) (bool, error) {
	ctx, only := c.gather(ctx, conditions)
	if only.err != nil {
		return false, only.err
	}
	response, err := write(ctx, c, c.values().DeleteValue, &pb.DeleteValueRequest{
		Namespace: c.namespace, Key: sendable(key), IfModRevision: only.revision, Fences: only.fences})
	return response.GetDeleted(), err
}

// DeletePrefix deletes all keys with a prefix at one revision, and returns their number.
func (c *Client) DeletePrefix(ctx context.Context, prefix string, conditions ...Condition) (int, error) {
	ctx, only := c.onlyFences(ctx, conditions)
	if only.err != nil {
		return 0, only.err
	}
	response, err := write(ctx, c, c.values().DeleteRange,
		&pb.DeleteRangeRequest{Namespace: c.namespace, Range: under(prefix), Fences: only.fences})
	return int(response.GetDeleted()), err
}

// checkSize gives the reason of the sidecar also for a value that gRPC would refuse.
func checkSize(data []byte) error {
	if len(data) > valueBytesMax {
		return badInput("VALUE_TOO_LARGE", fmt.Sprintf("the value has %d bytes; allowed: at most 1 MiB", len(data)))
	}
	return nil
}

// sendable lets the sidecar refuse a name that gRPC could not send.
func sendable(name string) string { return strings.ToValidUTF8(name, "?") }

func under(prefix string) *pb.KeyRange {
	return &pb.KeyRange{Range: &pb.KeyRange_Prefix{Prefix: sendable(prefix)}}
}

func (c *Client) values() pb.ValueServiceClient { return pb.NewValueServiceClient(c.conn) }

func valueOf(stored *pb.KeyValue) Value {
	return Value{Data: stored.GetValue(), Revision: stored.GetModRevision()}
}
