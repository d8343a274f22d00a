package main

import (
	"context"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	synod "synod.dev/synod.git/clients/go"
)

// peers has one connection for each replica id. With one for each address, a server that returns at the same address
// would be unreachable until gRPC's backoff ends, although it already owns keys.
type peers struct {
	mutex sync.Mutex
	byID  map[string]*peerConn
}

type peerConn struct {
	*grpc.ClientConn
	users map[context.Context]struct{} // its calls, and the signals of its shards
}

// connect returns the connection to an owner. It is closed when its calls have ended, and its shards have moved.
func (p *peers) connect(call context.Context, at synod.Location) (*grpc.ClientConn, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	id := at.Owner.ID
	if p.byID[id] == nil {
		conn, err := grpc.NewClient("passthrough:///"+string(at.Owner.Value),
			grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			return nil, err
		}
		p.byID[id] = &peerConn{conn, map[context.Context]struct{}{}}
	}
	conn := p.byID[id]
	for _, user := range []context.Context{call, at.Context()} {
		if _, isKnown := conn.users[user]; !isKnown {
			conn.users[user] = struct{}{}
			context.AfterFunc(user, func() { p.leave(id, user) })
		}
	}
	return conn.ClientConn, nil
}

func (p *peers) leave(id string, user context.Context) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	conn := p.byID[id]
	if delete(conn.users, user); len(conn.users) == 0 {
		delete(p.byID, id)
		_ = conn.Close()
	}
}
