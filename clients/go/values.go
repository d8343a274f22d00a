package synod

import (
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

// Fence is a fencing token with the name of its lock or election.
type Fence struct {
	Name     string
	Token    int64
	Election bool
}

// BoundKey is a key that exists until it is released or its session ends. Its context also ends, with
// [ErrLockLost], if another write changes the key.
type BoundKey struct{ Grant }

// Revision returns the revision at which the key was stored.
func (k *BoundKey) Revision() int64 { return k.own().token }

// A Condition must be true when a write is executed. Otherwise nothing is changed.
type Condition func(*conditions)

type conditions struct {
	revision *int64
	fences   []*pb.Fence
}

// IfRevision requires that the key has this revision; 0 means that it does not exist. Otherwise the error is
// [ErrRevisionMismatch]. It is only for [Client.Put] and [Client.Delete].
func IfRevision(revision int64) Condition { return func(c *conditions) { c.revision = &revision } }

// WhileHeld requires that the fencing token of a hold is valid. Otherwise the error is [ErrLockLost].
func WhileHeld(h *Hold) Condition { return WhileValid(h.Fence()) }

// WhileAllHeld is like [WhileHeld], for all locks of a set.
func WhileAllHeld(s *LockSet) Condition {
	return func(c *conditions) {
		for name, token := range s.Tokens() {
			WhileValid(Fence{Name: name, Token: token})(c)
		}
	}
}

// WhileValid is like [WhileHeld], for a token that any client may hold.
func WhileValid(f Fence) Condition {
	fence := &pb.Fence{Kind: pb.ClaimKind_CLAIM_KIND_LOCK, Name: sendable(f.Name), FencingToken: f.Token}
	if f.Election {
		fence.Kind = pb.ClaimKind_CLAIM_KIND_ELECTION
	}
	return func(c *conditions) { c.fences = append(c.fences, fence) }
}

func gather(all []Condition) (gathered conditions) {
	for _, condition := range all {
		condition(&gathered)
	}
	return gathered
}

// onlyFences refuses a condition that the call would ignore.
func onlyFences(all []Condition) ([]*pb.Fence, error) {
	only := gather(all)
	if only.revision != nil {
		return nil, badInput("ARGUMENT_INVALID", "IfRevision is only for Put and Delete; in a transaction, use RevisionIs")
	}
	return only.fences, nil
}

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
	if err := checkSize(data); err != nil {
		return 0, err
	}
	only := gather(conditions)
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
	if _, err := onlyFences(conditions); err != nil {
		return Value{}, err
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
		revision, err := c.Put(ctx, key, data, append([]Condition{IfRevision(current.Revision)}, conditions...)...)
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
// It replaces an existing value. The context only limits the wait for the cluster.
func (c *Client) Bind(ctx context.Context, key string, data []byte) (*BoundKey, error) {
	if err := checkSize(data); err != nil {
		return nil, err
	}
	h, err := c.hold(ctx, &pb.HoldRequest_Hold{Target: &pb.HoldRequest_Hold_Key{Key: sendable(key)}, Value: data}, nil)
	if err != nil {
		return nil, err
	}
	return &BoundKey{h}, nil
}

// Delete deletes a key, and reports whether it existed.
func (c *Client) Delete(ctx context.Context, key string, conditions ...Condition) (bool, error) {
	only := gather(conditions)
	response, err := write(ctx, c, c.values().DeleteValue, &pb.DeleteValueRequest{
		Namespace: c.namespace, Key: sendable(key), IfModRevision: only.revision, Fences: only.fences})
	return response.GetDeleted(), err
}

// DeletePrefix deletes all keys with a prefix at one revision, and returns their number.
func (c *Client) DeletePrefix(ctx context.Context, prefix string, conditions ...Condition) (int, error) {
	fences, err := onlyFences(conditions)
	if err != nil {
		return 0, err
	}
	response, err := write(ctx, c, c.values().DeleteRange,
		&pb.DeleteRangeRequest{Namespace: c.namespace, Range: under(prefix), Fences: fences})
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
