// Package replica is the application of bench/run --lease, without its leader election. Each kind of election is a
// program of its own, so that its memory has only the libraries that it needs.
package replica

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"syscall"
	"time"
)

// Campaign stands in an election until ctx ends, and then resigns. It calls work for each leadership.
type Campaign func(ctx context.Context, election, identity string, work func(context.Context)) error

// Run campaigns until SIGTERM. When a leadership begins or ends, it prints "leads" or "stops", the number of the
// election, and the microseconds since 1970.
func Run(campaign Campaign) {
	election := flag.String("election", "", "the name of the election")
	copies := flag.Int("copies", 1, "the number of elections, each with a client of its own")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	var running sync.WaitGroup
	for i := range *copies {
		running.Add(1)
		go func() {
			defer running.Done()
			if err := campaign(ctx, *election+"-"+strconv.Itoa(i), strconv.Itoa(os.Getpid()), Work(i)); err != nil {
				log.Fatal(err)
			}
		}()
		time.Sleep(310 * time.Millisecond) // real replicas do not renew at the same instant
	}
	running.Wait()
}

// Work returns a block that prints "leads" and "stops" with the number of its election, shard or lock.
func Work(number int) func(context.Context) {
	return func(ctx context.Context) {
		fmt.Println("leads", number, time.Now().UnixMicro())
		<-ctx.Done()
		fmt.Println("stops", number, time.Now().UnixMicro())
	}
}
