package main

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strconv"
	"strings"
	"sync"
	"time"

	synod "synod.dev/synod.git/clients/go"
)

// grants has the synod.Grant of each command that has one.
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
	case "increment":
		stored, err := c.Update(ctx, key, increment)
		return string(stored.Data), err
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
	case "update":
		stored, err := c.Update(context.Background(), words[3], func(old synod.Value) ([]byte, error) {
			emit("granted", id, fields{"tokens": fields{}})
			<-ctx.Done()
			return increment(old)
		})
		report(id, err, fields{"text": string(stored.Data)})
	}
}
