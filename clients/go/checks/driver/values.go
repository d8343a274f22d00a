package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	synod "synod.dev/synod.git/clients/go"
)

// grants has the grant, candidate, registration or cache of each command that has one.
var grants sync.Map

func text(word string) string {
	if count, isLong := strings.CutPrefix(word, "*"); isLong {
		return strings.Repeat("x", number(count))
	}
	if word == "-" {
		return ""
	}
	return word
}

func fence(word string) (synod.Grant, []synod.Condition) {
	if name, token, ok := strings.Cut(word, "@"); ok {
		return nil, []synod.Condition{synod.WhileValid(synod.Fence{Name: name, Token: int64(number(token))})}
	}
	switch grant, _ := grants.Load(word); grant := grant.(type) {
	case *synod.Hold:
		return grant, []synod.Condition{synod.WhileHeld(grant)}
	case *synod.LockSet:
		return grant, []synod.Condition{synod.WhileAllHeld(grant)}
	case *synod.Candidate:
		return nil, []synod.Condition{synod.WhileLeader(grant)}
	}
	return nil, nil
}

func show(entries ...synod.Entry) string {
	var shown []string
	for _, e := range entries {
		shown = append(shown, fmt.Sprintf("%s=%s@%d/%d/%d%s", e.Key, e.Data, e.Revision, e.CreateRevision, e.Version,
			markIf(e.Bound, "/bound")))
	}
	return strings.Join(shown, ",")
}

func markIf(condition bool, mark string) string {
	if condition {
		return mark
	}
	return ""
}

func showListing(l synod.Listing) string {
	return fmt.Sprintf("[%s]@%d", show(l.Entries...), l.Revision)
}

func showChange(c synod.Change) string {
	if c.Entry == nil {
		return fmt.Sprintf("%s@%d", c.Key, c.Revision)
	}
	return show(*c.Entry)
}

func showBatch(b synod.Batch) string {
	var shown []string
	for _, change := range b.Changes {
		shown = append(shown, showChange(change))
	}
	return fmt.Sprintf("[%s]@%d", strings.Join(shown, ","), b.Revision)
}

func showCache(cache *synod.Cache) (string, error) {
	values, err := cache.Values()
	var shown []string
	for _, key := range slices.Sorted(maps.Keys(values)) {
		shown = append(shown, fmt.Sprintf("%s=%s", key, values[key].Data))
	}
	state := map[bool]string{true: "current", false: "stale"}[cache.IsCurrent()]
	return fmt.Sprintf("[%s] %s", strings.Join(shown, ","), state), err
}

func showFirst[T any](count int, items iter.Seq2[T, error], show func(T) string) (string, error) {
	var shown []string
	for item, err := range items {
		if err != nil {
			return "", err
		}
		if shown = append(shown, show(item)); len(shown) == count {
			break
		}
	}
	return strings.Join(shown, " "), nil
}

func condition(f []string) synod.Compare {
	switch f[0] {
	case "exists":
		return synod.Exists(f[1])
	case "missing":
		return synod.Missing(f[1])
	case "value":
		return synod.ValueIs(f[1], f[2], []byte(text(f[3])))
	case "version":
		return synod.VersionIs(f[1], f[2], int64(number(f[3])))
	case "create-revision":
		return synod.CreateRevisionIs(f[1], f[2], int64(number(f[3])))
	}
	return synod.RevisionIs(f[1], f[2], int64(number(f[3])))
}

func operation(held synod.Grant, f []string) synod.Operation {
	switch f[0] {
	case "put":
		return synod.OpPut(f[1], []byte(text(f[2])))
	case "bind":
		return synod.OpPutBound(f[1], []byte(text(f[2])), held)
	case "delete":
		return synod.OpDelete(f[1])
	case "delete-prefix":
		return synod.OpDeletePrefix(text(f[1]))
	case "list":
		return synod.OpList(text(f[1]), number(f[2]))
	}
	return synod.OpGet(f[1])
}

func commit(ctx context.Context, c *synod.Client, words []string) (string, error) {
	held, conditions := fence(words[0])
	var t synod.Transaction
	for _, item := range words[1:] {
		switch f := strings.Split(item, ":"); f[0] {
		case "when":
			t.When = append(t.When, condition(f[1:]))
		case "then":
			t.Then = append(t.Then, operation(held, f[1:]))
		case "otherwise":
			t.Otherwise = append(t.Otherwise, operation(held, f[1:]))
		}
	}
	result, err := c.Commit(ctx, t, conditions...)
	shown := fmt.Sprintf("%t@%d", result.Succeeded, result.Revision)
	for _, each := range result.Results {
		shown += fmt.Sprintf(" %d%s[%s]", each.Count, markIf(each.More, "+"), show(each.Entries...))
	}
	return shown, err
}

func increment(old synod.Value) ([]byte, error) {
	n, _ := strconv.Atoi(string(old.Data)) // 0 for a new key
	return []byte(strconv.Itoa(n + 1)), nil
}

// balance ignores the error of the read, which Transact returns.
func balance(tx *synod.Tx, account string) int {
	data, _ := tx.Get(account)
	n, _ := strconv.Atoi(string(data)) // 0 for a missing key
	return n
}

func transfer(ctx context.Context, c *synod.Client, from, to string, amount int,
	conditions ...synod.Condition) (shown string, _ error) {
	err := c.Transact(ctx, func(tx *synod.Tx) error {
		for account, next := range map[string]int{from: balance(tx, from) - amount, to: balance(tx, to) + amount} {
			if next == 0 {
				tx.Delete(account)
			} else {
				tx.Put(account, []byte(strconv.Itoa(next)))
			}
		}
		shown = fmt.Sprintf("%d,%d", balance(tx, from), balance(tx, to))
		return nil
	}, conditions...)
	return shown, err
}

// successes makes simultaneous calls, and counts those that succeed.
func successes(count int, call func(int) error) string {
	var succeeded atomic.Int64
	var calls sync.WaitGroup
	calls.Add(count)
	for i := range count {
		go func() {
			defer calls.Done()
			if call(i) == nil {
				succeeded.Add(1)
			}
		}()
	}
	calls.Wait()
	return fmt.Sprint(succeeded.Load())
}

// script runs a transaction with these steps. It returns the number of runs, and what the last one has read.
func script(ctx context.Context, c *synod.Client, steps []string) (string, error) {
	var shown []string
	runs, refusal := 0, errors.New("refused")
	err := c.Transact(ctx, func(tx *synod.Tx) (err error) {
		runs, shown = runs+1, nil
		for _, step := range steps {
			switch f := strings.Split(step, ":"); {
			case err != nil:
			case f[0] == "get":
				data, _ := tx.Get(f[1])
				shown = append(shown, fmt.Sprintf("[%s]", data))
			case f[0] == "list":
				values, _ := tx.List(text(f[1]))
				var entries []string
				for _, key := range slices.Sorted(maps.Keys(values)) {
					entries = append(entries, fmt.Sprintf("%s=%s", key, values[key]))
				}
				shown = append(shown, "["+strings.Join(entries, ",")+"]")
			case f[0] == "put":
				err = tx.Put(f[1], []byte(f[2]))
			case f[0] == "delete":
				err = tx.Delete(f[1])
			case f[0] == "fail":
				err = refusal
			case f[0] == "meanwhile" && runs == 1:
				_, err = c.Commit(ctx, synod.Transaction{Then: []synod.Operation{operation(nil, f[1:])}})
			}
		}
		return err
	})
	if err == refusal {
		shown, err = append(shown, "failed"), nil
	}
	return fmt.Sprintf("%d: %s", runs, strings.Join(shown, " ")), err
}

func granted[T any](id string) T {
	found, _ := grants.Load(id)
	return found.(T)
}

// value makes one call, and returns its result as text.
func value(ctx context.Context, c *synod.Client, verb string, words []string) (string, error) {
	switch key := text(words[0]); verb {
	case "get":
		found, err := c.GetAt(ctx, key, int64(number(words[1])))
		if errors.Is(err, synod.ErrNotFound) {
			return "none", nil
		}
		return fmt.Sprintf("%s@%d", found.Data, found.Revision), err
	case "put":
		var conditions []synod.Condition
		if words[2] != "-" {
			conditions = append(conditions, synod.IfRevision(int64(number(words[2]))))
		}
		revision, err := c.Put(ctx, key, []byte(text(words[1])), conditions...)
		return fmt.Sprint(revision), err
	case "delete-prefix":
		count, err := c.DeletePrefix(ctx, key)
		return fmt.Sprint(count), err
	case "list":
		listing, err := c.ListAt(ctx, key, int64(number(words[1])))
		return showListing(listing), err
	case "pages":
		return showFirst(-1, c.Pages(ctx, key, number(words[1])), showListing)
	case "changes":
		return showFirst(number(words[2]), c.Changes(ctx, key, int64(number(words[1]))), showChange)
	case "batches":
		return showFirst(number(words[2]), c.Batches(ctx, key, int64(number(words[1]))), showBatch)
	case "increment":
		_, conditions := fence(words[1])
		stored, err := c.Update(ctx, key, increment, conditions...)
		return string(stored.Data), err
	case "increments":
		return successes(number(words[1]), func(int) error {
			_, err := c.Update(ctx, key, increment)
			return err
		}), nil
	case "slow-increments":
		var runs atomic.Int64
		return successes(number(words[1]), func(int) error {
			_, err := c.Update(ctx, key, func(old synod.Value) ([]byte, error) {
				runs.Add(1)
				time.Sleep(time.Duration(number(words[2])) * time.Millisecond)
				return increment(old)
			})
			return err
		}) + fmt.Sprint(" in ", runs.Load()), nil
	case "script":
		return script(ctx, c, words)
	case "repeat":
		for range number(key) {
			if _, err := value(ctx, c, words[1], words[2:]); err != nil {
				return "", err
			}
		}
		return "", nil
	case "reach":
		cache := granted[*synod.Cache](key)
		wait := cache.CatchUp
		if words[1] != "latest" {
			wait = func(ctx context.Context) error { return cache.WaitFor(ctx, int64(number(words[1]))) }
		}
		if err := wait(ctx); err != nil {
			return "", err
		}
		found, err := cache.Get(words[2])
		if errors.Is(err, synod.ErrNotFound) {
			return "none", nil
		}
		return string(found.Data), err
	case "transfer":
		_, conditions := fence(words[0])
		return transfer(ctx, c, words[1], words[2], number(words[3]), conditions...)
	case "transfers":
		return successes(number(words[2]), func(i int) error {
			_, err := transfer(ctx, c, words[i%2], words[1-i%2], 1)
			return err
		}), nil
	case "set":
		return "", granted[*synod.Registration](key).Set(ctx, []byte(text(words[1])))
	case "registrations":
		for i := range number(words[1]) {
			registration, err := c.Register(ctx, fmt.Sprint(key, i), nil)
			if err != nil {
				return "", err
			}
			defer registration.Close()
		}
		return "", nil
	case "registered":
		return fmt.Sprint(granted[*synod.Registration](key).IsRegistered()), nil
	case "cached":
		return showCache(granted[*synod.Cache](key))
	}
	return commit(ctx, c, words)
}

// keep lasts until the context ends, also after the signal of the grant.
func keep(ctx context.Context, id string, grant synod.Grant, tokens map[string]int64) {
	grants.Store(id, grant)
	emit("granted", id, fields{"tokens": tokens})
	select {
	case <-grant.Context().Done():
		emit("lost", id, nil)
		<-ctx.Done()
	case <-ctx.Done():
	}
}

// closeAtEnd reports the outcome of a call whose result works in the background.
func closeAtEnd(ctx context.Context, id string, result io.Closer, err error) {
	if err == nil {
		grants.Store(id, result)
		emit("granted", id, fields{"tokens": fields{}})
		<-ctx.Done()
		err = result.Close()
	}
	report(id, err, nil)
}

const viewKeysMax = 100

func openCache(ctx context.Context, c *synod.Client, prefix, initial string) (*synod.Cache, error) {
	if key, data, isGiven := strings.Cut(initial, "="); isGiven {
		return c.CacheFrom(prefix, map[string][]byte{key: []byte(data)}, nil)
	}
	return c.Cache(ctx, prefix, nil)
}

// obeyForValues runs a command for values or a set of locks. The command `end` cancels the context.
func obeyForValues(ctx context.Context, c *synod.Client, words []string) {
	switch id := words[1]; words[0] {
	case "value":
		shown, err := value(ctx, c, words[3], words[4:])
		report(id, err, fields{"text": shown})
	case "locks":
		var options []synod.HoldOption
		if wait := number(words[4]); wait >= 0 {
			options = append(options, synod.Wait(time.Duration(wait)*time.Millisecond))
		}
		if words[5] == "shared" {
			options = append(options, synod.Shared())
		}
		names := strings.FieldsFunc(text(words[3]), func(r rune) bool { return r == ',' })
		report(id, c.WithLocks(ctx, names, func(_ context.Context, s *synod.LockSet) error {
			keep(ctx, id, s, s.Tokens())
			return nil
		}, options...), nil)
	case "bind":
		key, err := c.Bind(ctx, words[3], []byte(text(words[4])))
		if err == nil {
			keep(ctx, id, key, map[string]int64{})
			err = key.Release()
		}
		report(id, err, nil)
	case "register":
		register := c.Register
		if len(words) > 5 && words[5] == "ready" {
			register = c.RegisterWhileReady
		}
		registration, err := register(ctx, words[3], []byte(text(words[4])))
		closeAtEnd(ctx, id, registration, err)
	case "cache":
		cache, err := openCache(ctx, c, text(words[3]), words[4])
		if err == nil {
			go func() {
				for s := range cache.Snapshots(ctx) {
					if s.Len() <= viewKeysMax {
						emitView(id, maps.Collect(s.All()))
					}
				}
			}()
		}
		closeAtEnd(ctx, id, cache, err)
	case "candidate":
		closeAtEnd(ctx, id, c.Candidate(words[3]), nil)
	case "update":
		stored, err := c.Update(context.Background(), words[3], func(old synod.Value) ([]byte, error) {
			emit("granted", id, fields{"tokens": fields{}})
			<-ctx.Done()
			return increment(old)
		})
		report(id, err, fields{"text": string(stored.Data)})
	}
}
