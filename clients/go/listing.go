package synod

import (
	"context"
	"iter"
	"maps"
	"math"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// Entry is a key with its value.
type Entry struct {
	Key string
	Value
	CreateRevision int64
	Version        int64 // the number of puts since CreateRevision
	Bound          bool  // whether it is deleted when a session ends
}

// Listing has entries, sorted by key, as they were at one revision.
type Listing struct {
	Entries  []Entry
	Revision int64
}

// Keys returns all keys with a prefix, sorted, at one revision.
func (c *Client) Keys(ctx context.Context, prefix string) (keys []string, err error) {
	listing, err := c.list(ctx, &pb.ListValuesRequest{Namespace: c.namespace, Range: under(prefix), KeysOnly: true})
	for _, entry := range listing.Entries {
		keys = append(keys, entry.Key)
	}
	return keys, err
}

// List returns all keys with a prefix and their values, at one revision.
func (c *Client) List(ctx context.Context, prefix string) (Listing, error) {
	return c.ListAt(ctx, prefix, 0)
}

// ListAt is like [Client.List] at a revision; 0 means the newest. If that history is gone, the error is
// [ErrRevisionCompacted].
func (c *Client) ListAt(ctx context.Context, prefix string, revision int64) (Listing, error) {
	return c.list(ctx, &pb.ListValuesRequest{Namespace: c.namespace, Range: under(prefix), AtRevision: revision})
}

// Pages is like [Client.List], in pages of at most size keys and about 1 MiB, which are read one by one. The size
// is 1 to 1,000, or 0 for as many as fit. If the history of their revision is gone before the last page, the error
// is [ErrRevisionCompacted].
func (c *Client) Pages(ctx context.Context, prefix string, size int) iter.Seq2[Listing, error] {
	return func(yield func(Listing, error) bool) {
		request := &pb.ListValuesRequest{Namespace: c.namespace, Range: under(prefix), PageSize: narrowed(size)}
		for {
			page, err := read(ctx, c, c.values().ListValues, request)
			if !yield(Listing{entriesOf(page.GetValues()), page.GetRevision()}, err) || page.GetNextPageToken() == "" {
				return
			}
			request.PageToken = page.NextPageToken
		}
	}
}

// Watch yields all values whose keys have a prefix: at once, and after each change. It outlasts any outage, and
// then continues with the current values, so it may skip states in between. It ends with an error: that of the
// context, a refusal, or the [Timeout] if the client has never reached its sidecar.
func (c *Client) Watch(ctx context.Context, prefix string) iter.Seq2[map[string]Value, error] {
	return c.WatchNotify(ctx, prefix, nil)
}

// WatchNotify is like [Client.Watch], and also reports whether the last values are current. It calls onCurrent in
// the goroutine of the loop: with true when the loop has handled current values, and with false when an outage
// begins or the watch ends.
func (c *Client) WatchNotify(ctx context.Context, prefix string, onCurrent func(bool)) iter.Seq2[map[string]Value, error] {
	return func(yield func(map[string]Value, error) bool) {
		w := &watcher{client: c, name: prefix, onCurrent: onCurrent}
		err := w.run(ctx, func(ctx context.Context) error {
			return c.followViews(ctx, w, prefix, func(view map[string]Value) bool { return yield(view, nil) })
		})
		if err != nil {
			yield(nil, err)
		}
	}
}

// followViews shows the current values, and then each change, until show returns false or the stream fails.
func (c *Client) followViews(ctx context.Context, w *watcher, prefix string, show func(map[string]Value) bool) error {
	listing, err := c.List(ctx, prefix)
	view := make(map[string]Value, len(listing.Entries))
	for _, entry := range listing.Entries {
		view[entry.Key] = entry.Value
	}
	if err != nil || !show(maps.Clone(view)) {
		return err
	}
	request := &pb.WatchValuesRequest{Namespace: c.namespace, Range: under(prefix), StartRevision: listing.Revision + 1}
	return c.startsOver(ctx, follow(ctx, w, c.values().WatchValues, request, func(message *pb.WatchValuesResponse) bool {
		update(view, message)
		return message.GetChanges() == nil || show(maps.Clone(view))
	}))
}

// list reads all pages. Each attempt starts with the first one, because its revision may have been compacted.
func (c *Client) list(ctx context.Context, request *pb.ListValuesRequest) (listing Listing, err error) {
	err = c.call(ctx, func(ctx context.Context) error {
		var entries []Entry
		for request.PageToken = ""; ; {
			page, err := c.values().ListValues(ctx, request)
			if err != nil && request.AtRevision == 0 {
				return c.startsOver(ctx, err)
			} else if err != nil {
				return err
			}
			entries = append(entries, entriesOf(page.Values)...)
			if request.PageToken = page.NextPageToken; request.PageToken == "" {
				listing = Listing{entries, page.Revision}
				return nil
			}
		}
	})
	return listing, err
}

func update(view map[string]Value, message *pb.WatchValuesResponse) {
	for _, event := range message.GetChanges().GetEvents() {
		if put := event.GetPut(); put != nil {
			view[put.Key] = valueOf(put)
		} else {
			delete(view, event.GetDeletion().GetKey())
		}
	}
}

// narrowed keeps a number that is out of range out of range.
func narrowed(number int) int32 { return int32(max(-1, min(number, math.MaxInt32))) }

func entryOf(stored *pb.KeyValue) Entry {
	return Entry{stored.Key, valueOf(stored), stored.CreateRevision, stored.Version, stored.BoundSessionId != 0}
}

func entriesOf(stored []*pb.KeyValue) []Entry {
	entries := make([]Entry, len(stored))
	for i, each := range stored {
		entries[i] = entryOf(each)
	}
	return entries
}
