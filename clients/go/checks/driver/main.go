// Command driver lets the conformance suite use the Go client (docs/internals/clients.md).
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"log"
	"os"
	"strconv"
	"strings"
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
	case errors.As(err, &failure):
		emit("failed", id, fields{"kind": "error", "reason": failure.Reason, "message": err.Error()})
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
			return
		}
		emit("held", id, fields{"micros": before})
		select {
		case <-ctx.Done():
		case <-time.After(10 * time.Millisecond):
		}
	}
}

func watch(c *synod.Client, id, prefix string) {
	for view, err := range c.Watch(context.Background(), prefix) {
		if err != nil {
			if !errors.Is(err, synod.ErrClosed) {
				report(id, err, nil)
			}
			return
		}
		texts := map[string]string{}
		for key, value := range view {
			texts[key] = string(value.Data)
		}
		emit("view", id, fields{"values": texts})
	}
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
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := append(strings.Split(lines.Text(), " "), "")
		id, c := words[1], clients[words[2]]
		switch words[0] {
		case "connect":
			clients[id] = synod.New(synod.Identity(id), synod.Endpoint(words[2]), synod.Namespace(words[4]),
				synod.TTL(time.Duration(number(words[5]))*time.Millisecond),
				synod.TokenFile(strings.TrimPrefix(words[6], "-")))
			report(id, nil, nil)
		case "close":
			go func(c *synod.Client) { report(id, c.Close(), nil) }(clients[id])
		case "lock", "lead":
			ctx, cancel := context.WithCancel(context.Background())
			done := make(chan struct{})
			releases[id] = func() { cancel(); <-done; emit("released", id, nil) }
			go func() { hold(ctx, c, words); close(done) }()
		case "release":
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
