package main

import (
	"context"
	"log"

	"google.golang.org/grpc/resolver"

	synod "synod.dev/synod.git/clients/go"
)

// registry resolves a target such as synod:///services/counters/ to the values of the keys under that prefix.
type registry struct{ client *synod.Client }

func (registry) Scheme() string { return "synod" }

func (r registry) Build(target resolver.Target, conn resolver.ClientConn, _ resolver.BuildOptions) (resolver.Resolver, error) {
	cache, err := r.client.Cache(context.Background(), target.Endpoint(), func(servers map[string]synod.Value) {
		log.Printf("the registry has %d servers", len(servers))
		if len(servers) == 0 {
			return // they may only be cut off from Synod, and gRPC checks each connection itself
		}
		var state resolver.State
		for _, server := range servers {
			state.Addresses = append(state.Addresses, resolver.Address{Addr: string(server.Data)})
		}
		_ = conn.UpdateState(state) // the next change brings the whole list again
	})
	if err != nil {
		return nil, err
	}
	return following{cache}, nil
}

type following struct{ cache *synod.Cache }

func (following) ResolveNow(resolver.ResolveNowOptions) {} // the cache follows each change by itself

func (f following) Close() { _ = f.cache.Close() }
