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
	written    map[string][]byte // nil for a deletion
	unfinished int               // the number of reads
	failure    error
	isOver     bool
}

// Transact calls change, and stores its writes together if no key that it has read was changed meanwhile. Otherwise
// it calls change again, so that must have no side effects. Turns, pauses and errors are those of [Client.Update].
// An attempt can write 128 keys after it has read 128.
func (c *Client) Transact(ctx context.Context, change func(tx *Tx) error, conditions ...Condition) error {
	if change == nil {
		return noFunction("Transact")
	}
	ctx, only := c.onlyFences(ctx, conditions)
	if only.err != nil {
		return only.err
	}
	u := &updater{client: c}
	return u.run(ctx, nil, func() (conflict bool, _ error) {
		tx := &Tx{updater: u, read: map[string]Value{}, written: map[string][]byte{}}
		err := tx.run(ctx, change)
		if errors.Is(tx.failure, ErrRevisionCompacted) {
			return true, tx.failure
		}
		if err = cmp.Or(err, tx.failure); err != nil || len(tx.written) == 0 && len(only.fences) == 0 {
			return false, err
		}
		return tx.commit(ctx, only)
	})
}

// run calls the function. After that, nothing changes the fields of tx.
func (tx *Tx) run(ctx context.Context, change func(*Tx) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer func() {
		tx.mu.Lock()
		defer tx.mu.Unlock()
		if tx.isOver = true; tx.unfinished > 0 {
			tx.failure = invalid("the function of Transact returned during a call of Get; wait for its goroutines")
		}
	}()
	tx.ctx = ctx
	return change(tx)
}

func (tx *Tx) commit(ctx context.Context, only conditions) (conflict bool, _ error) {
	u, read, written := tx.updater, slices.Sorted(maps.Keys(tx.read)), slices.Sorted(maps.Keys(tx.written))
	if len(read) > 0 && !u.turn.covers(read) {
		if err := u.awaitTurn(ctx, read); err != nil {
			return false, err
		}
		if u.turn.written > tx.revision { // an update ahead has changed a key, so the commit is not worth a request
			return true, mismatch()
		}
	}
	var t Transaction
	for _, key := range read {
		t.When = append(t.When, RevisionIs(key, "==", tx.read[key].Revision))
	}
	for _, key := range written {
		if data := tx.written[key]; data == nil {
			t.Then = append(t.Then, OpDelete(key))
		} else {
			t.Then = append(t.Then, OpPut(key, data))
		}
	}
	ctx, cancel := u.limited(ctx)
	defer cancel()
	result, err := u.client.commit(ctx, t, only)
	if err != nil {
		return false, err
	}
	if !result.Succeeded {
		return true, mismatch()
	}
	u.client.turns.succeed(result.Revision, written...)
	return false, nil
}

func mismatch() *Error {
	return &Error{Code: codes.Aborted, Reason: "REVISION_MISMATCH", cause: ErrRevisionMismatch,
		Message: "others have always changed a key before Transact could; try again, or protect the keys with a lock"}
}

// Get returns the data of a key, which is nil only if the key does not exist. All reads of an attempt have one
// revision, and see its own writes.
func (tx *Tx) Get(key string) (data []byte, _ error) {
	if err := tx.step(func() error { tx.unfinished++; return nil }); err != nil {
		return nil, err
	}
	tx.reading.Lock()
	defer tx.reading.Unlock()
	var revision int64
	var isKnown bool
	err := tx.step(func() error {
		revision = tx.revision
		data, isKnown = tx.known(key)
		return nil
	})
	if err == nil && !isKnown {
		data, err = tx.fetch(key, revision)
	}
	if err = tx.step(func() error { tx.unfinished--; return err }); err != nil {
		return nil, err
	}
	return bytes.Clone(data), nil
}

// known needs the mutex.
func (tx *Tx) known(key string) ([]byte, bool) {
	if data, isWritten := tx.written[key]; isWritten {
		return data, true
	}
	value, isRead := tx.read[key]
	return value.Data, isRead
}

func (tx *Tx) fetch(key string, revision int64) (data []byte, _ error) {
	found, err := tx.updater.get(tx.ctx, key, revision)
	if err != nil {
		return nil, err
	}
	err = tx.step(func() error {
		if len(tx.read) == 0 {
			tx.revision = found.Revision
		}
		value := Value{}
		// No request can ask for the revision 0 of a new cluster.
		if found.Found && found.Value.ModRevision <= tx.revision {
			value = Value{append([]byte{}, found.Value.Value...), found.Value.ModRevision}
		}
		tx.read[key], data = value, value.Data
		return nil
	})
	return data, err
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
