package synod_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	synod "synod.dev/synod.git/clients/go"
	"synod.dev/synod.git/clients/go/synodtest"
)

func equal[T comparable](t *testing.T, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("got %v, want %v", got, want)
	}
}

func plusOne(data []byte) []byte {
	number, _ := strconv.Atoi(string(data))
	return fmt.Append(nil, number+1)
}

func testUpdates(t *testing.T, sidecar *synodtest.Sidecar) {
	ctx, data := t.Context(), []byte("data")
	client := func(t *testing.T, options ...synod.Option) *synod.Client {
		return sidecar.Client(t, append(options, synod.Namespace("updates"))...)
	}
	increment := func(old synod.Value) ([]byte, error) { return plusOne(old.Data), nil }

	t.Run("updates and transactions with overlapping keys all succeed", func(t *testing.T) {
		c, keys := client(t), []string{"x", "y", "z"}
		crowd(t, 180, func(i int) error {
			if i%2 == 0 {
				return second(c.Update(ctx, keys[i%3], increment))
			}
			return c.Transact(ctx, func(tx *synod.Tx) error {
				for _, key := range []string{keys[i%3], keys[(i+1)%3]} {
					tx.Put(key, plusOne(must(tx.Get(key))))
				}
				return nil
			})
		})()
		for _, key := range keys {
			equal(t, string(must(c.Get(ctx, key)).Data), "90")
		}
	})

	t.Run("an update that always has conflicts lets the next one pass", func(t *testing.T) {
		c := client(t)
		var next chan error
		stored := must(c.Update(ctx, "overtaken", func(old synod.Value) ([]byte, error) {
			if next == nil {
				next = make(chan error, 1)
				go func() {
					next <- second(c.Update(ctx, "overtaken", func(synod.Value) ([]byte, error) { return data, nil }))
				}()
			}
			if string(old.Data) != string(data) {
				must(c.Put(ctx, "overtaken", []byte("rival")))
			}
			return []byte("last"), nil
		}))
		is(t, <-next, nil)
		equal(t, string(stored.Data), "last")
	})

	t.Run("a function that hangs blocks no other update, and a waiter can be cancelled", func(t *testing.T) {
		c, isFirst := client(t), true
		stored := must(c.Update(ctx, "nested", func(old synod.Value) ([]byte, error) {
			if isFirst {
				isFirst = false
				cancelled, cancel := context.WithCancel(ctx)
				cancel()
				is(t, <-background(func() error { return second(c.Update(cancelled, "nested", increment)) }), context.Canceled)
				is(t, <-background(func() error { return second(c.Update(ctx, "nested", increment)) }), nil)
			}
			return increment(old)
		}))
		equal(t, string(stored.Data), "2")
	})

	t.Run("in an outage, waiters do not fail one after the other", func(t *testing.T) {
		p := startProxy(t, sidecar)
		p.setDown(true)
		c := client(t, synod.Endpoint(p.endpoint), synod.Timeout(time.Second))
		crowd(t, 1000, func(int) error { // in turns, this would outlast the limit of the tests
			var failure *synod.Error
			if err := second(c.Update(ctx, "k", increment)); !errors.As(err, &failure) || failure.MaybeApplied {
				return fmt.Errorf("got the error %v", err)
			}
			return nil
		})()
	})

	t.Run("all reads have one revision, and a compaction starts the function again", func(t *testing.T) {
		c := client(t)
		var seen []string
		is(t, c.Transact(ctx, func(tx *synod.Tx) error {
			a := must(tx.Get("a"))
			if len(seen) == 0 {
				revision := must(c.Commit(ctx, synod.Transaction{
					Then: []synod.Operation{synod.OpPut("a", data), synod.OpPut("b", nil), synod.OpPut("c", nil)}})).Revision
				equal(t, must(tx.Get("b")) == nil, true)
				_ = must(http.Post("http://"+sidecar.HTTPEndpoint+"/v1/ValueService/CompactHistory", "application/json",
					strings.NewReader(fmt.Sprintf(`{"keepFromRevision":%d}`, revision)))).Body.Close()
				is(t, second(tx.Get("c")), synod.ErrRevisionCompacted)
			}
			seen = append(seen, fmt.Sprint(string(a), must(tx.Get("b")) != nil))
			return nil
		}), nil)
		equal(t, fmt.Sprint(seen), "[false datatrue]")
	})

	t.Run("a compaction alone is no conflict", func(t *testing.T) {
		c, runs := client(t), 0
		is(t, c.Transact(ctx, func(tx *synod.Tx) error {
			runs++
			must(tx.List("seats/"))
			_ = must(http.Post("http://"+sidecar.HTTPEndpoint+"/v1/ValueService/CompactHistory", "application/json",
				strings.NewReader(fmt.Sprintf(`{"keepFromRevision":%d}`, must(c.Put(ctx, "other", data)))))).Body.Close()
			must(tx.Get("price"))
			return tx.Put("seats/1", data)
		}), nil)
		equal(t, runs, 1)
	})

	t.Run("a panic counts only if the function has read the current value", func(t *testing.T) {
		c, runs := client(t), 0
		defer func() { equal(t, recover(), any(2)) }()
		_, _ = c.Update(ctx, "panics", func(synod.Value) ([]byte, error) {
			must(c.Put(ctx, "panics", data))
			runs++
			panic(runs)
		})
	})

	t.Run("a transaction with a mistake stores nothing", func(t *testing.T) {
		p := startProxy(t, sidecar)
		c := client(t, synod.Endpoint(p.endpoint))
		var escaped *synod.Tx
		transact := func(mistake func(*synod.Tx), conditions ...synod.Condition) error {
			return c.Transact(ctx, func(tx *synod.Tx) error {
				escaped = tx
				is(t, tx.Put("unwanted", data), nil)
				mistake(tx)
				return nil
			}, conditions...)
		}
		hasReason(t, transact(func(tx *synod.Tx) { tx.Get("a b") }), "NAME_INVALID", "")
		hasReason(t, transact(func(tx *synod.Tx) { tx.Put("k", nil) }), "ARGUMENT_INVALID", "Delete")
		hasReason(t, escaped.Put("unwanted", data), "ARGUMENT_INVALID", "outside its function")
		hasReason(t, transact(nil, []synod.Condition{}...), "ARGUMENT_INVALID", "empty")
		hasReason(t, transact(nil, synod.IfRevision(1)), "ARGUMENT_INVALID", "only for Put")
		hasReason(t, c.Transact(ctx, nil), "ARGUMENT_INVALID", "function")
		p.setDown(true)
		hasReason(t, transact(func(tx *synod.Tx) {
			go tx.Get("slow")
			eventually(func() bool { return synod.IsReading(tx) })
		}), "ARGUMENT_INVALID", "goroutines")
		is(t, second(client(t).Get(ctx, "unwanted")), synod.ErrNotFound)
	})
}
