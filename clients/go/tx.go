package synod

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"google.golang.org/grpc/codes"
)

// Tx reads and writes for one attempt of [Client.Transact]. If one of its calls fails, the attempt stores nothing,
// even if the function ignores the error. Several goroutines may use it, until the function returns.
type Tx struct {
	updater *updater
	ctx     context.Context
	reading sync.Mutex // the first read decides the revision of the others

	mu         sync.Mutex
	revision   int64
	read       map[string]Value  // the zero Value for a missing key
	listed     map[string]bool   // the prefixes
	written    map[string][]byte // nil for a deletion
	unfinished int               // the number of reads
	failure    error
	isOver     bool
}

// Transact calls change, and stores its writes together if nothing that it has read or listed was changed meanwhile.
// Otherwise it calls change again, so that must have no side effects. Turns, pauses and errors are those of
// [Client.Update]. An attempt can write 128 keys after it has read 128 keys or prefixes.
func (c *Client) Transact(ctx context.Context, change func(tx *Tx) error, conditions ...Condition) error {
	if change == nil {
		return noFunction("Transact")
	}
	ctx, only := c.onlyFences(ctx, conditions)
	if only.err != nil {
		return only.err
	}
	u := &updater{client: c}
	return u.run(ctx, func() error {
		tx := &Tx{updater: u, read: map[string]Value{}, listed: map[string]bool{}, written: map[string][]byte{}}
		writes := false
		err := u.compute(ctx, tx.conditions, func() (bool, error) {
			err := tx.run(ctx, change)
			if errors.Is(tx.failure, ErrRevisionCompacted) {
				return false, conflict{tx.failure}
			}
			writes = len(tx.written) > 0 || len(only.fences) > 0
			return writes, cmp.Or(err, tx.failure)
		})
		if err != nil || !writes {
			return err
		}
		return tx.commit(ctx, only)
	})
}

// conditions are true if nothing that the function has read has changed. After an outage there is nothing to check.
func (tx *Tx) conditions() (all []Compare) {
	if isOutage(tx.failure) || errors.Is(tx.failure, ErrRevisionCompacted) {
		return nil
	}
	for key, value := range tx.read {
		all = append(all, RevisionIs(key, "==", value.Revision))
	}
	for prefix := range tx.listed {
		all = append(all, unchangedSince(prefix, tx.revision))
	}
	return all
}

// run calls the function. After that, nothing changes the fields of tx.
func (tx *Tx) run(ctx context.Context, change func(*Tx) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer func() {
		tx.mu.Lock()
		defer tx.mu.Unlock()
		if tx.isOver = true; tx.unfinished > 0 {
			tx.failure = invalid("the function of Transact returned during a read; wait for its goroutines")
		}
	}()
	tx.ctx = ctx
	return change(tx)
}

func (tx *Tx) commit(ctx context.Context, only conditions) error {
	u := tx.updater
	u.keys = slices.AppendSeq(u.keys, maps.Keys(tx.read))
	for prefix := range tx.listed {
		u.keys = append(u.keys, prefix+"*")
	}
	if u.turn == nil && len(u.keys) > 0 {
		if err := u.awaitTurn(ctx); err != nil {
			return err
		}
		if u.turn.waits { // the updates ahead have probably changed a key
			return errOutdated
		}
	}
	var t Transaction
	for _, key := range slices.Sorted(maps.Keys(tx.written)) {
		if data := tx.written[key]; data == nil {
			t.Then = append(t.Then, OpDelete(key))
		} else {
			t.Then = append(t.Then, OpPut(key, data))
		}
	}
	ctx, cancel := u.limited(ctx)
	defer cancel()
	for commits := 1; ; commits++ {
		t.When = tx.conditions()
		if result, err := u.client.commit(ctx, t, only); err != nil || result.Succeeded {
			return err
		}
		if len(tx.listed) == 0 || commits == commitsMax {
			return conflict{mismatch()}
		}
		// A commit cannot compare a prefix with a compacted revision, but a check can.
		answer, err := u.client.check(ctx, t.When, nil)
		if err != nil {
			return err
		}
		if !answer.Succeeded {
			return conflict{mismatch()}
		}
		tx.revision = answer.Revision
	}
}

func mismatch() *Error {
	return &Error{Code: codes.Aborted, Reason: "REVISION_MISMATCH", cause: ErrRevisionMismatch,
		Message: "others have always changed a key before Transact could; try again, or protect the keys with a lock"}
}

// Get returns the data of a key, which is nil only if the key does not exist. All reads of an attempt have one
// revision, and see its own writes.
func (tx *Tx) Get(key string) (data []byte, _ error) {
	err := tx.inOrder(func(revision int64) error {
		isKnown := false
		if err := tx.step(func() error { data, isKnown = tx.known(key); return nil }); err != nil || isKnown {
			return err
		}
		found, err := tx.updater.get(tx.ctx, key, revision)
		if err != nil {
			return err
		}
		return tx.step(func() error {
			if found.Found {
				data = append([]byte{}, found.Value.Value...)
			}
			tx.revision, tx.read[key] = found.Revision, Value{data, found.Value.GetModRevision()}
			return nil
		})
	})
	if err != nil {
		return nil, err
	}
	return bytes.Clone(data), nil
}

// List returns the data of all keys with a prefix, as [Tx.Get] would. The attempt has a conflict if one of these keys
// changes or disappears, or if another one appears.
func (tx *Tx) List(prefix string) (map[string][]byte, error) {
	values := map[string][]byte{}
	err := tx.inOrder(func(revision int64) error {
		listing, err := tx.updater.list(tx.ctx, prefix, revision)
		if err != nil {
			return err
		}
		return tx.step(func() error {
			tx.revision, tx.listed[prefix] = listing.Revision, true
			for _, entry := range listing.Entries {
				values[entry.Key] = append([]byte{}, entry.Data...)
			}
			for key, data := range tx.written {
				if data == nil {
					delete(values, key)
				} else if isUnder(prefix, key) {
					values[key] = bytes.Clone(data)
				}
			}
			return nil
		})
	})
	if err != nil {
		return nil, err
	}
	return values, nil
}

// inOrder runs one read at a time. It passes the revision of the first one, or 0 to that read.
func (tx *Tx) inOrder(read func(revision int64) error) error {
	if err := tx.step(func() error { tx.unfinished++; return nil }); err != nil {
		return err
	}
	tx.reading.Lock()
	defer tx.reading.Unlock()
	err := read(tx.revision) // only a read changes it
	return tx.step(func() error { tx.unfinished--; return err })
}

// known needs the mutex.
func (tx *Tx) known(key string) ([]byte, bool) {
	if data, isWritten := tx.written[key]; isWritten {
		return data, true
	}
	value, isRead := tx.read[key]
	return value.Data, isRead
}

// Put stores data when the function has succeeded. The last write of a key wins. Since nil stands for a missing key,
// it is an error; an empty value is []byte{}.
func (tx *Tx) Put(key string, data []byte) error {
	return tx.step(func() error {
		if data == nil {
			return invalid("Tx.Put got nil for the key %s; pass []byte{} for an empty value, or call Delete", key)
		}
		tx.written[key] = bytes.Clone(data)
		return checkSize(data)
	})
}

// Delete deletes a key when the function has succeeded.
func (tx *Tx) Delete(key string) error {
	return tx.step(func() error { tx.written[key] = nil; return nil })
}

// step changes the fields while the function runs, and records a failure.
func (tx *Tx) step(change func() error) error {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.isOver || tx.updater == nil {
		err := invalid("the Tx is used outside its function, which has no effect; use it only while Transact calls that")
		if tx.isOver && tx.failure == nil { // Transact cannot report it, and programs may ignore the errors of a Tx
			tx.updater.client.log().Error(err.Error())
		}
		return err
	}
	err := change()
	tx.failure = cmp.Or(tx.failure, err)
	return err
}
