package main

import (
	"context"
	"fmt"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	synod "synod.dev/synod.git/clients/go"
)

// client is the connection of an application to one member, with its own session.
type client interface {
	write(ctx context.Context, key string, value []byte) error
	// read is linearizable, and fails if the key does not exist.
	read(ctx context.Context, key string) error
	// lock acquires a lock and releases it.
	lock(ctx context.Context, name string) error
	Close() error
}

func connect(system, endpoint string) (client, error) {
	switch system {
	case "synod":
		return synodClient{synod.New(synod.Endpoint(endpoint), synod.Timeout(patience))}, nil
	case "etcd":
		c, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, DialTimeout: patience})
		if err != nil {
			return nil, err
		}
		session, err := concurrency.NewSession(c, concurrency.WithTTL(10))
		return etcdClient{c, session}, err
	}
	return nil, fmt.Errorf("-system is %q; allowed: synod, etcd", system)
}

type synodClient struct{ *synod.Client }

func (c synodClient) write(ctx context.Context, key string, value []byte) error {
	_, err := c.Put(ctx, key, value)
	return err
}

func (c synodClient) read(ctx context.Context, key string) error {
	value, err := c.Get(ctx, key)
	if err == nil && len(value.Data) == 0 {
		return fmt.Errorf("the key %s does not exist", key)
	}
	return err
}

func (c synodClient) lock(ctx context.Context, name string) error {
	hold, err := c.Lock(ctx, name)
	if err != nil {
		return err
	}
	return hold.Release()
}

type etcdClient struct {
	*clientv3.Client
	session *concurrency.Session
}

func (c etcdClient) write(ctx context.Context, key string, value []byte) error {
	_, err := c.Put(ctx, key, string(value))
	return err
}

func (c etcdClient) read(ctx context.Context, key string) error {
	found, err := c.Get(ctx, key)
	if err == nil && len(found.Kvs) == 0 {
		return fmt.Errorf("the key %s does not exist", key)
	}
	return err
}

func (c etcdClient) lock(ctx context.Context, name string) error {
	mutex := concurrency.NewMutex(c.session, name)
	if err := mutex.Lock(ctx); err != nil {
		return err
	}
	return mutex.Unlock(ctx)
}

// Close also revokes the lease, whose expiry would otherwise be part of the next measurement.
func (c etcdClient) Close() error {
	if err := c.session.Close(); err != nil {
		return err
	}
	return c.Client.Close()
}
