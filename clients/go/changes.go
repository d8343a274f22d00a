package synod

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"sync/atomic"

	"google.golang.org/grpc/codes"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// Change is a put or a deletion. All changes of a transaction have the same revision.
type Change struct {
	Key      string
	Revision int64
	Entry    *Entry // nil if the key was deleted
}

// Batch has all changes of one revision under a prefix, so it never has half a transaction.
type Batch struct {
	Revision int64
	Changes  []Change
}

// Batches yields each change of the keys with a prefix once and in order, also after an outage. After
// [Client.List], pass its revision + 1. With 0, this call waits for the cluster, and the loop gets every write that
// begins after it. It ends with an error as [Client.Watch] does, or with [ErrRevisionCompacted] if the cluster no
// longer has the next changes, or was created again. If fromRevision is later than the next revision of the cluster,
// the reason is REVISION_FUTURE.
func (c *Client) Batches(ctx context.Context, prefix string, fromRevision int64) iter.Seq2[Batch, error] {
	// This read waits for the sidecar, and reports a lasting failure.
	probe := func(ctx context.Context) (*pb.ListValuesResponse, error) {
		request := &pb.ListValuesRequest{Namespace: c.namespace, Range: under(prefix), PageSize: 1, KeysOnly: true}
		return read(ctx, c, c.values().ListValues, request)
	}
	begin := func() (position int64, err error) {
		if fromRevision != 0 {
			return fromRevision, nil
		}
		err = (&watcher{client: c, name: prefix}).run(ctx, func(ctx context.Context) error {
			page, err := probe(ctx)
			position = page.GetRevision() + 1
			return err
		})
		return position, err
	}
	first, firstErr := begin()
	var hasLooped atomic.Bool
	return func(yield func(Batch, error) bool) {
		position, err := first, firstErr
		if hasLooped.Swap(true) { // a further loop must not repeat the changes of the first
			position, err = begin()
		}
		if err != nil {
			yield(Batch{}, err)
			return
		}
		w, cluster := &watcher{client: c, name: prefix}, ""
		var gap error
		apply := func(message *pb.WatchValuesResponse) bool {
			id := message.GetCreated().GetClusterId() // empty in later messages
			if cluster = cmp.Or(cluster, id); id != "" && id != cluster {
				gap = &Error{Code: codes.OutOfRange, Reason: "REVISION_COMPACTED", cause: ErrRevisionCompacted,
					Message: "the cluster was created again, and has another history; read the current values, and continue from there"}
				return false
			}
			if message.GetCreated() != nil && message.Revision < position-1 {
				gap = &Error{Code: codes.OutOfRange, Reason: "REVISION_FUTURE", Message: fmt.Sprintf(
					"the changes start at revision %d, but the cluster is only at %d, so those in between would be skipped; if the cluster was created again, read the current values, and continue from there",
					position, message.Revision)}
				return false
			}
			position = max(position, message.Revision+1)
			for _, batch := range batchesOf(message.GetChanges().GetEvents()) {
				if !yield(batch, nil) {
					return false
				}
			}
			return true
		}
		err = w.run(ctx, func(ctx context.Context) error {
			if _, err := probe(ctx); err != nil {
				return err
			}
			request := &pb.WatchValuesRequest{Namespace: c.namespace, Range: under(prefix), StartRevision: position}
			return follow(ctx, w, c.values().WatchValues, request, apply)
		})
		if err = cmp.Or(err, gap); err != nil {
			yield(Batch{}, err)
		}
	}
}

// Changes is like [Client.Batches], and yields the changes one by one.
func (c *Client) Changes(ctx context.Context, prefix string, fromRevision int64) iter.Seq2[Change, error] {
	batches := c.Batches(ctx, prefix, fromRevision)
	return func(yield func(Change, error) bool) {
		for batch, err := range batches {
			if err != nil {
				yield(Change{}, err)
			}
			for _, change := range batch.Changes {
				if !yield(change, nil) {
					return
				}
			}
		}
	}
}

func batchesOf(events []*pb.ValueEvent) (batches []Batch) {
	for _, event := range events {
		change := changeOf(event)
		if len(batches) == 0 || batches[len(batches)-1].Revision != change.Revision {
			batches = append(batches, Batch{Revision: change.Revision})
		}
		last := &batches[len(batches)-1]
		last.Changes = append(last.Changes, change)
	}
	return batches
}

func changeOf(event *pb.ValueEvent) Change {
	if put := event.GetPut(); put != nil {
		entry := entryOf(put)
		return Change{put.Key, put.ModRevision, &entry}
	}
	return Change{Key: event.GetDeletion().GetKey(), Revision: event.GetDeletion().GetRevision()}
}
