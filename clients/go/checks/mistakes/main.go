// The program for tests/clients/mistakes.txt. The runner replaces row 0 with those of the table.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"reflect"
	"time"

	synod "synod.dev/synod.git/clients/go"
)

var (
	c            = synod.New(synod.TTL(time.Minute))
	ctx          = context.Background()
	hold         = must(c.Lock(ctx, "lock"))
	set          = must(c.LockAll(ctx, []string{"set"}))
	candidate    = c.Candidate("election")
	registration = must(c.Register(ctx, "registered", nil))
	rooms        = c.Group("rooms", synod.Shards(1))
	outcome      string
)

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

func revision(key string) int64 { return must(c.Get(ctx, key)).Revision }

// ended returns a context that has ended, for calls that would otherwise run without end.
func ended() context.Context {
	ended, end := context.WithCancel(ctx)
	end()
	return ended
}

// done uses the results of a call, because some calls check their arguments only then.
func done(results ...any) {
	if err, failed := results[len(results)-1].(error); failed {
		outcome = "error " + err.Error()
		return
	}
	switch result := results[0].(type) {
	case interface{ Release() error }:
		result.Release()
	case interface{ Close() error }:
		result.Close()
	default:
		if sequence := reflect.ValueOf(result); sequence.Kind() == reflect.Func {
			for item, err := range sequence.Seq2() {
				done(item.Interface(), err.Interface())
				break
			}
		}
	}
}

func row(number int, call func(key string)) {
	outcome = "silent"
	defer func() {
		if cause := recover(); cause != nil {
			outcome = fmt.Sprint("crash ", cause)
		}
		fmt.Fprintln(os.Stdout, "row", number, outcome)
	}()
	call(fmt.Sprintf("row-%04d", number))
}

func main() {
	defer c.Close()
	defer candidate.Close()
	defer done(hold, nil)
	defer done(set, nil)
	defer done(registration, nil)
	go rooms.Run(ctx, func(ctx context.Context, _ *synod.Shard) error { <-ctx.Done(); return nil })
	must(candidate.WaitUntilElected(ctx))
	row(0, func(key string) { done(c.GetAt(ended(), key, revision(key))) })
}
