// Command gocron runs a job in each second, if this instance leads. The job appends a line to $TICKS_FILE.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/go-co-op/gocron/v2"

	synod "synod.dev/synod.git/clients/go"
)

func main() {
	ticks, err := os.OpenFile(os.Getenv("TICKS_FILE"), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		log.Fatal(err)
	}
	candidate := synod.New().Candidate("scheduler")
	scheduler, err := gocron.NewScheduler(gocron.WithDistributedElector(candidate))
	if err != nil {
		log.Fatal(err)
	}
	_, err = scheduler.NewJob(gocron.CronJob("* * * * * *", true), gocron.NewTask(func(ctx context.Context) error {
		tick := time.Now().Unix()
		return candidate.IfLeader(ctx, func(_ context.Context, h *synod.Hold) error {
			_, err := fmt.Fprintln(ticks, tick, os.Getpid(), h.Token())
			return err
		})
	}))
	if err != nil {
		log.Fatal(err)
	}
	scheduler.Start()
	select {}
}
