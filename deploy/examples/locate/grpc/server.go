package main

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/wrapperspb"

	synod "synod.dev/synod.git/clients/go"
)

const (
	localOnly = "local-only" // the header of a forwarded request
	shortWait = 200 * time.Millisecond
)

// errMisdirected says that a request had no effect, so it may be repeated.
var errMisdirected = status.Error(codes.FailedPrecondition, "the key is not served here")

type server struct {
	address string
	group   *synod.Group
	peers   peers

	mutex    sync.Mutex
	counters map[*synod.Shard]map[string]int // for each shard that runs here: its keys with their counts
}

func serve(ctx context.Context, client *synod.Client, address string) error {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	s := &server{address: address, peers: peers{byID: map[string]*peerConn{}}, counters: map[*synod.Shard]map[string]int{},
		group: client.Group("grpc-counters", synod.Shards(16), synod.ReplicaValue([]byte(address)))}
	rpc := grpc.NewServer()
	rpc.RegisterService(&grpc.ServiceDesc{ServiceName: serviceName,
		Methods: []grpc.MethodDesc{{MethodName: "Count", Handler: s.handle}}}, nil)
	go func() { _ = rpc.Serve(listener) }()
	defer rpc.GracefulStop()

	// The key goes at the signal, and the shards are handed over.
	if _, err := client.RegisterWhileReady(ctx, registryPrefix+synod.Escape(address), []byte(address)); err != nil {
		return err
	}
	if err := s.group.Run(ctx, s.keep); err != nil {
		return err
	}
	time.Sleep(time.Second) // until all clients and peers have heard of both
	return nil
}

// keep only cleans up. A request can be earlier than this goroutine, so the first request creates the state.
func (s *server) keep(ctx context.Context, shard *synod.Shard) error {
	<-ctx.Done()
	s.mutex.Lock()
	defer s.mutex.Unlock()
	delete(s.counters, shard)
	return nil
}

func (s *server) handle(_ any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	key := &wrapperspb.StringValue{}
	if err := decode(key); err != nil {
		return nil, err
	}
	if len(metadata.ValueFromIncomingContext(ctx, localOnly)) > 0 {
		return s.serveForwarded(ctx, key.Value)
	}
	for ctx.Err() == nil {
		at, err := s.group.Locate(ctx, key.Value)
		if err != nil {
			return nil, status.Error(codes.Unavailable, err.Error())
		}
		var answer *wrapperspb.StringValue
		if at.Shard != nil {
			answer, err = s.count(at, key.Value)
		} else {
			answer, err = s.forward(ctx, at, key)
		}
		if status.Code(err) != codes.FailedPrecondition {
			return answer, err
		}
	}
	return nil, status.FromContextError(ctx.Err()).Err()
}

func (s *server) serveForwarded(ctx context.Context, key string) (*wrapperspb.StringValue, error) {
	ctx, cancel := context.WithTimeout(ctx, shortWait)
	defer cancel()
	at, err := s.group.Locate(ctx, key, synod.LocalOnly(true))
	if err != nil {
		return nil, errMisdirected
	}
	return s.count(at, key)
}

func (s *server) count(at synod.Location, key string) (*wrapperspb.StringValue, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if !at.Shard.Held() || at.Context().Err() != nil { // since it was located
		return nil, errMisdirected
	}
	if s.counters[at.Shard] == nil {
		s.counters[at.Shard] = map[string]int{}
	}
	s.counters[at.Shard][key]++
	text := fmt.Sprintf("%d at %s with the token %d", s.counters[at.Shard][key], s.address, at.Shard.Token())
	return wrapperspb.String(text), nil
}

func (s *server) forward(ctx context.Context, at synod.Location, key *wrapperspb.StringValue) (*wrapperspb.StringValue, error) {
	ctx, cancel := context.WithCancel(metadata.AppendToOutgoingContext(ctx, localOnly, "true"))
	defer cancel()
	conn, err := s.peers.connect(ctx, at)
	if err != nil {
		return nil, err
	}
	answer, receiver := &wrapperspb.StringValue{}, peer.Peer{}
	err = conn.Invoke(ctx, countMethod, key, answer, grpc.Peer(&receiver))
	switch {
	case err == nil || status.Code(err) == codes.FailedPrecondition:
		return answer, err
	case receiver.Addr != nil: // not Unavailable, which clients repeat
		return nil, status.Error(codes.Unknown, "the owner did not answer, so the outcome is unknown: "+err.Error())
	}
	select { // nothing was sent
	case <-at.Context().Done():
	case <-time.After(shortWait):
	}
	return nil, errMisdirected
}
