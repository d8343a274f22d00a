// Shards is a replica of bench/run --groups, with the default settings of the Go client, at the sidecar of
// SYNOD_ENDPOINT. It works on its shards until SIGTERM, and prints lines as [replica.Work] does.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"syscall"
	"time"

	"synod.dev/bench/replicas/replica"
	synod "synod.dev/synod.git/clients/go"
)

func main() {
	name := flag.String("name", "", "the name of the group, or the prefix of the locks")
	count := flag.Int("count", 1, "the number of shards or locks")
	locks := flag.Bool("locks", false, "take plain locks instead of the shards of a group")
	outage := flag.String("outage", "", "a file; all blocks fail while it exists")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	c := synod.New(synod.Identity(strconv.Itoa(os.Getpid())))
	defer c.Close()
	if *locks {
		holdLocks(ctx, c, *name, *count)
		return
	}
	err := c.Group(*name, synod.Shards(*count)).Run(ctx, func(ctx context.Context, shard *synod.Shard) error {
		if *outage != "" {
			return workUntilOutage(ctx, shard.Number(), *outage)
		}
		replica.Work(shard.Number())(ctx)
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
}

func workUntilOutage(ctx context.Context, shard int, file string) error {
	isDown := func() bool { _, err := os.Stat(file); return err == nil }
	if !isDown() {
		working, stop := context.WithCancel(ctx)
		go func() {
			for working.Err() == nil && !isDown() {
				time.Sleep(200 * time.Millisecond)
			}
			stop()
		}()
		replica.Work(shard)(working)
	}
	if ctx.Err() != nil {
		return nil
	}
	return errors.New("the database is away")
}

func holdLocks(ctx context.Context, c *synod.Client, prefix string, count int) {
	var running sync.WaitGroup
	for i := range count {
		running.Add(1)
		go func() {
			defer running.Done()
			err := c.WithLock(ctx, prefix+"-"+strconv.Itoa(i), func(ctx context.Context, _ *synod.Hold) error {
				replica.Work(i)(ctx)
				return nil
			})
			if err != nil && ctx.Err() == nil {
				log.Fatal(err)
			}
		}()
	}
	running.Wait()
}
