package synod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

const (
	valueBytesMax = 1 << 20
	// The range of the longest pause between two attempts of an update.
	updatePauseMin = 10 * time.Millisecond
	updatePauseMax = 250 * time.Millisecond
)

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
	response, err := read(ctx, c, c.values().GetValue,
		&pb.GetValueRequest{Namespace: c.namespace, Key: sendable(key), AtRevision: revision})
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

// Update stores the result of change for the value of a key, and returns it. If the key does not exist, change gets
// the zero Value. An error of change ends the call.
//
// If somebody changes the key meanwhile, Update starts again after a pause, so change may be called several times.
// After the [Timeout], the error is [ErrRevisionMismatch]. At most one result is stored, and after an error none,
// unless the [Error] has MaybeApplied.
func (c *Client) Update(ctx context.Context, key string, change func(Value) ([]byte, error),
	conditions ...Condition) (Value, error) {
	if change == nil {
		return Value{}, noFunction("Update")
	}
	ctx, only := c.onlyFences(ctx, conditions)
	if only.err != nil {
		return Value{}, only.err
	}
	began := time.Now()
	for longest := updatePauseMin; ; longest = min(2*longest, updatePauseMax) {
		current, err := c.Get(ctx, key)
		if err != nil && !errors.Is(err, ErrNotFound) {
			return Value{}, err
		}
		data, err := change(current)
		if err != nil {
			return Value{}, err
		}
		if data == nil && (current.Revision == 0 || len(current.Data) > 0) {
			c.warnOnce("synod: the function of Update returned nil, which stores an empty value; return []byte{} for that, or an error to store nothing")
		}
		only.revision = &current.Revision
		revision, err := c.put(ctx, key, data, only)
		if err == nil {
			return Value{Data: data, Revision: revision}, nil
		}
		if !errors.Is(err, ErrRevisionMismatch) || c.failure(ctx, err).MaybeApplied || time.Since(began) >= c.callLimit() {
			return Value{}, err
		}
		pause(ctx, rand.N(longest))
	}
}

// Bind stores a value of at most 4 KiB, which is deleted at its release, and when the session of this client ends.
// It replaces an existing value. The context only limits the wait for the cluster. After an error the key is not
// bound, but with MaybeApplied its previous value may be gone.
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
	return Value{Data: stored.Value, Revision: stored.ModRevision}
}
