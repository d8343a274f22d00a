package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/wrapperspb"

	synod "synod.dev/synod.git/clients/go"
)

// call starts 50 calls in a second until the context ends, and prints each result. It repeats no call.
func call(ctx context.Context, client *synod.Client, keys []string) error {
	conn, err := grpc.NewClient("synod:///"+registryPrefix, grpc.WithResolvers(registry{client}),
		grpc.WithDefaultServiceConfig(`{"loadBalancingConfig": [{"round_robin": {}}]}`),
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	defer conn.Close()
	var calls sync.WaitGroup
	defer calls.Wait()
	for i, tick := 0, time.Tick(20*time.Millisecond); ctx.Err() == nil; i++ {
		calls.Go(func() {
			limited, cancel := context.WithTimeout(context.Background(), time.Minute)
			defer cancel()
			key, answer := keys[i%len(keys)], &wrapperspb.StringValue{}
			if err := conn.Invoke(limited, countMethod, wrapperspb.String(key), answer); err != nil {
				fmt.Println(key, "failed:", err)
			} else {
				fmt.Println(key, answer.Value)
			}
		})
		<-tick
	}
	return nil
}
