// Command driver lets the conformance suite use the Go client (tests/clients/README.md).
package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	synod "synod.dev/synod.git/clients/go"
)

type fields map[string]any

func micros() int64 {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &now); err != nil {
		log.Fatal(err)
	}
	return now.Nano() / 1000
}

func emit(event, id string, more fields) {
	all := fields{"event": event, "id": id, "micros": micros()}
	for name, value := range more {
		all[name] = value
	}
	if err := json.NewEncoder(os.Stdout).Encode(all); err != nil {
		log.Fatal(err)
	}
}

func report(id string, err error, more fields) {
	var failure *synod.Error
	switch {
	case err == nil:
		emit("done", id, more)
	case errors.Is(err, synod.ErrLockTimeout):
		emit("failed", id, fields{"kind": "timeout", "reason": "LOCK_WAIT_TIMEOUT", "message": err.Error()})
	case errors.Is(err, synod.ErrLocateTimeout) && errors.As(err, &failure):
		emit("failed", id, fields{"kind": "timeout", "reason": failure.Reason, "message": err.Error()})
	case errors.As(err, &failure):
		emit("failed", id, fields{"kind": "error", "reason": failure.Reason, "message": err.Error(),
			"maybe": failure.MaybeApplied})
	default:
		emit("failed", id, fields{"kind": "other", "reason": "", "message": err.Error()})
	}
}

func number(word string) int {
	n, err := strconv.Atoi(word)
	if err != nil {
		log.Fatal(err)
	}
	return n
}

// hold asks for a hold, and checks it until the context ends.
func hold(ctx context.Context, c *synod.Client, words []string) {
	id, ask, options := words[1], c.Lead, []synod.HoldOption{}
	if words[0] == "lock" {
		ask = c.Lock
		if wait := number(words[4]); wait >= 0 {
			options = append(options, synod.Wait(time.Duration(wait)*time.Millisecond))
		}
	}
	h, err := ask(ctx, words[3], options...)
	if err != nil {
		if ctx.Err() == nil {
			report(id, err, nil)
		}
		return
	}
	defer h.Release()
	grants.Store(id, h)
	emit("granted", id, fields{"token": h.Token()})
	context.AfterFunc(h.Context(), func() {
		if cause := context.Cause(h.Context()); errors.Is(cause, synod.ErrLockLost) {
			emit("lost", id, fields{"reason": cause.Error()})
		}
	})
	for ctx.Err() == nil {
		before := micros()
		if !h.Held() {
			emit("unheld", id, nil)
			<-ctx.Done()
			return
		}
		emit("held", id, fields{"micros": before})
		select {
		case <-ctx.Done():
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// block is work under a lock or a leadership. It lasts until a command gives it an outcome.
type block struct {
	id      string
	cancel  func()
	outcome chan error
	entered atomic.Bool
	left    chan struct{}
}

func startBlock(c *synod.Client, verb, id, name string) *block {
	ctx, cancel := context.WithCancel(context.Background())
	b := &block{id: id, cancel: cancel, outcome: make(chan error, 1), left: make(chan struct{})}
	enter := func() error { return c.WithLock(ctx, name, b.work) }
	if verb == "serve" {
		k := c.Candidate(name)
		b.cancel = func() { _ = k.Close() }
		enter = func() error { return k.WhileLeading(ctx, b.work) }
	}
	go func() { report(id, enter(), nil); close(b.left) }()
	return b
}

// work starts steps, which only the signal or a normal end stops.
func (b *block) work(ctx context.Context, h *synod.Hold) error {
	b.entered.Store(true)
	emit("granted", b.id, fields{"token": h.Token()})
	var finished atomic.Bool
	go func() {
		for before := micros(); ctx.Err() == nil && !finished.Load(); before = micros() {
			emit("step", b.id, fields{"micros": before})
			time.Sleep(10 * time.Millisecond)
		}
		if !finished.Load() {
			emit("signal", b.id, nil)
		}
	}()
	err := <-b.outcome
	finished.Store(err == nil && ctx.Err() == nil)
	return err
}

func (b *block) release() {
	if !b.entered.Load() {
		go b.cancel()
	}
	b.outcome <- nil
	<-b.left
	b.cancel()
	emit("released", b.id, nil)
}

// hanging is a job or a replica whose first block ignores its signal, and lasts until it is released.
type hanging struct {
	id       string
	entered  atomic.Bool
	released chan struct{}
}

// startHanging gets the words of the command from the kind on.
func startHanging(ctx context.Context, c *synod.Client, id string, words []string) *hanging {
	h := &hanging{id: id, released: make(chan struct{})}
	options := []synod.JobOption{synod.FinishWithin(0)}
	if limit := number(words[2]); limit > 0 {
		options = append(options, synod.TimeLimit(time.Duration(limit)*time.Millisecond))
	}
	go func() {
		var err error
		if words[0] == "job" {
			err = c.RunJob(ctx, words[1], "@every 2s",
				func(ctx context.Context, r *synod.Run) error { return h.work(ctx, r.Hold) }, options...)
		} else {
			err = c.Group(words[1], synod.Shards(1)).Run(ctx,
				func(ctx context.Context, s *synod.Shard) error { return h.work(ctx, s.Hold) })
		}
		if err != nil {
			report(id, err, nil)
		}
	}()
	return h
}

func (h *hanging) work(ctx context.Context, hold *synod.Hold) error {
	if h.entered.Swap(true) {
		return nil
	}
	emit("granted", h.id, fields{"token": hold.Token()})
	select {
	case <-ctx.Done():
		emit("signal", h.id, nil)
		<-h.released
	case <-h.released:
	}
	emit("released", h.id, nil)
	return nil
}

func (h *hanging) release() {
	if close(h.released); !h.entered.Swap(true) {
		emit("released", h.id, nil)
	}
}

func first(c *synod.Client, id, name string) {
	k := c.Candidate(name)
	ran := k.IsLeader(context.Background()) == nil
	report(id, k.Close(), fields{"ran": ran})
}

func job(c *synod.Client, id, name string) {
	report(id, c.RunJob(context.Background(), name, "@every 2s", func(ctx context.Context, r *synod.Run) error {
		emit("granted", id, fields{"token": r.Token(), "planned": r.Planned().Unix(),
			"attempt": r.Attempt(), "triggered": r.Triggered()})
		lasting := 300 * time.Millisecond
		if r.Triggered() && r.Attempt() == 1 {
			lasting = 10 * time.Minute
		}
		select {
		case <-ctx.Done():
		case <-time.After(lasting):
		}
		before := micros()
		if err := r.EnsureHeld(); err != nil {
			return err
		}
		emit("held", id, fields{"token": r.Token(), "micros": before})
		if r.Planned().Unix()%10 == 0 && r.Attempt() == 1 {
			return errors.New("the work has failed")
		}
		return nil
	}, synod.TimeLimit(3*time.Second), synod.Retries(1)), nil)
}

// located has the shards that a call has returned.
var located sync.Map

// consume gets the words of the command from the name on, and the defaults for those that are optional.
func consume(c *synod.Client, id string, words []string) {
	millis := func(index int) time.Duration { return time.Duration(number(words[index])) * time.Millisecond }
	g := c.Group(words[0], synod.Shards(number(words[1])), synod.ShardsFinishWithin(millis(2)),
		synod.ReturnWithin(millis(3)), synod.ReplicaValue([]byte(text(words[6]))))
	var blocks atomic.Int32
	report(id, g.Run(context.Background(), func(ctx context.Context, s *synod.Shard) error {
		stamped := func() fields { return fields{"shard": s.Number(), "token": s.Token(), "micros": micros()} }
		grants.Store(id, s.Hold)
		emit("granted", id, stamped())
		isFirst := blocks.Add(1) == 1
		if isFirst && (words[5] == "fails" || words[5] == "returns") {
			return map[string]error{"fails": errors.New("a test")}[words[5]]
		}
		for ctx.Err() == nil {
			if _, isLocated := located.Load(s); isLocated && isFirst && words[5] == "located" {
				return nil
			}
			if step := stamped(); s.Held() {
				emit("step", id, step)
			}
			select {
			case <-ctx.Done():
			case <-time.After(100 * time.Millisecond):
			}
		}
		emit("stopping", id, nil)
		time.Sleep(millis(4))
		if last := stamped(); s.Moving() {
			emit("moved", id, last)
		} else {
			emit("lost", id, last)
		}
		return nil
	}), nil)
}

func route(g *synod.Group, id, keyInHex string) {
	key, err := hex.DecodeString(keyInHex)
	if err != nil {
		log.Fatal(err)
	}
	view, err := g.View(context.Background())
	owner, _ := view.OwnerOf(string(key))
	report(id, err, fields{"shard": g.ShardOf(string(key)), "owner": owner.Identity})
}

// locate gets the words of the command from the key on.
func locate(g *synod.Group, id string, words []string) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(number(words[1]))*time.Millisecond)
	defer cancel()
	var found synod.Location
	var err error
	for i := 0; i < number(words[3]) && err == nil; i++ {
		found, err = g.Locate(ctx, words[0], synod.LocalOnly(words[2] == "local"))
	}
	switch {
	case err != nil:
		report(id, err, nil)
		return
	case found.Shard != nil:
		emit("shard", id, fields{"token": found.Shard.Token()})
		located.Store(found.Shard, true)
	default:
		emit("owner", id, fields{"identity": found.Owner.Identity})
	}
	<-found.Context().Done()
	emit("moved", id, nil)
}

// atOnce makes simultaneous calls, and reports the first error.
func atOnce(id string, count int, call func() error) {
	results := make(chan error, count)
	for range count {
		go func() { results <- call() }()
	}
	emit("asked", id, nil)
	var err error
	for i := 0; i < count && err == nil; i++ {
		err = <-results
	}
	report(id, err, nil)
}

func crowd(c *synod.Client, id, name string, count int) {
	var served atomic.Int64
	atOnce(id, count, func() error {
		return c.WithLock(context.Background(), name, func(context.Context, *synod.Hold) error {
			if n := served.Add(1); n%100 == 0 {
				emit("served", id, fields{"count": n})
			}
			return nil
		})
	})
}

func watch(c *synod.Client, id, prefix string) {
	for view, err := range c.Watch(context.Background(), prefix) {
		if err != nil {
			if !errors.Is(err, synod.ErrClosed) {
				report(id, err, nil)
			}
			return
		}
		emitView(id, view)
	}
}

func emitView(id string, view map[string]synod.Value) {
	texts := map[string]string{}
	for key, value := range view {
		texts[key] = string(value.Data)
	}
	emit("view", id, fields{"values": texts})
}

func cycles(c *synod.Client, id, name string, count int) {
	began := micros()
	var err error
	for i := 0; i < count && err == nil; i++ {
		err = c.WithLock(context.Background(), name, func(context.Context, *synod.Hold) error { return nil })
	}
	report(id, err, fields{"took": micros() - began})
}

func main() {
	clients := map[string]*synod.Client{}
	releases := map[string]func(){}
	cancels := map[string]func(){}
	blocks := map[string]*block{}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := append(strings.Split(lines.Text(), " "), "")
		id, c := words[1], clients[words[2]]
		switch words[0] {
		case "connect":
			clients[id] = synod.New(synod.Identity(cmp.Or(words[7], id)), synod.Endpoint(words[2]), synod.Namespace(words[4]),
				synod.TTL(time.Duration(number(words[5]))*time.Millisecond),
				synod.TokenFile(strings.TrimPrefix(words[6], "-")))
			report(id, nil, nil)
		case "close":
			go func(c *synod.Client) { report(id, c.Close(), nil) }(clients[id])
		case "force-close":
			go func(c *synod.Client) { report(id, c.ForceClose(), nil) }(clients[id])
		case "lock", "lead":
			ctx, cancel := context.WithCancel(context.Background())
			done := make(chan struct{})
			releases[id] = func() { cancel(); <-done; emit("released", id, nil) }
			go func() { hold(ctx, c, words); close(done) }()
		case "work", "serve":
			blocks[id] = startBlock(c, words[0], id, words[3])
			releases[id], cancels[id] = blocks[id].release, blocks[id].cancel
		case "hang":
			ctx, cancel := context.WithCancel(context.Background())
			releases[id], cancels[id] = startHanging(ctx, c, id, words[3:]).release, cancel
		case "cancel":
			go cancels[id]()
		case "fail":
			blocks[id].outcome <- errors.New("the work has failed")
		case "first":
			go first(c, id, words[3])
		case "job":
			go job(c, id, words[3])
		case "group":
			settings := []string{"", "", "0", "0", "100", "works", "-"}
			copy(settings, words[3:len(words)-1])
			go consume(c, id, settings)
		case "locate":
			go locate(c.Group(words[3]), id, words[4:])
		case "route":
			go route(c.Group(words[3], synod.Shards(number(words[4]))), id, words[5])
		case "crowd":
			go crowd(c, id, words[3], number(words[4]))
		case "puts":
			go atOnce(id, number(words[4]), func() error {
				_, err := c.Put(context.Background(), words[3], []byte("v"))
				return err
			})
		case "escape":
			text, err := hex.DecodeString(words[2])
			report(id, err, fields{"name": synod.Escape(string(text))})
		case "value", "locks", "bind", "update", "register", "cache", "candidate":
			ctx, cancel := context.WithCancel(context.Background())
			releases[id] = cancel
			go obeyForValues(ctx, c, words)
		case "release", "end":
			go releases[id]()
		case "put":
			go func() {
				_, err := c.Put(context.Background(), words[3], []byte(words[4]))
				report(id, err, nil)
			}()
		case "watch":
			go watch(c, id, words[3])
		case "cycles":
			go cycles(c, id, words[3], number(words[4]))
		default:
			log.Fatalf("unknown command %q", words[0])
		}
	}
}
