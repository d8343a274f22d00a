// Synod is a replica that uses the Go client of Synod with its default settings, at the sidecar of SYNOD_ENDPOINT.
package main

import (
	"context"
	"log"

	"synod.dev/bench/replicas/replica"
	synod "synod.dev/synod.git/clients/go"
)

func main() { replica.Run(campaign) }

func campaign(ctx context.Context, election, identity string, work func(context.Context)) error {
	c := synod.New(synod.Identity(identity))
	defer c.Close()
	candidate := c.Candidate(election)
	for ctx.Err() == nil {
		err := candidate.WhileLeading(ctx, func(ctx context.Context, _ *synod.Hold) error {
			work(ctx)
			return nil
		})
		if err != nil && ctx.Err() == nil {
			log.Print(err)
		}
	}
	return nil
}
