package synod

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// participation has the holds of one replica: its place in the group, one request for the next shard, and the
// shards whose work runs. The sidecar decides about all moves.
type participation struct {
	*Group
	work       func(context.Context, *Shard) error // nil without shards
	handedOver chan struct{}                       // closed when it has left, or has no time left for that
	logged     string                              // the reason of the last refusal

	mu       sync.Mutex
	running  map[*Hold]struct{}
	previous map[int32]*Hold  // the last grants of the shards that are held or were lost
	offered  map[int]Location // the shards whose work has been called, and has not returned
}

func (g *Group) takePart(ctx context.Context, work func(context.Context, *Shard) error) error {
	if err := g.checkOptions(); err != nil {
		return err
	}
	c := g.client
	p := &participation{Group: g, work: work, handedOver: make(chan struct{}), running: map[*Hold]struct{}{},
		previous: map[int32]*Hold{}, offered: map[int]Location{}}
	if _, exists := c.replicas.LoadOrStore(g.name, p); exists {
		return invalid("this client has a replica in the group %s already; end it, or use another client", g.name)
	}
	defer c.replicas.Delete(g.name)
	staying, cancel := c.untilClose(ctx)
	defer cancel()
	place, err := p.stay(staying)
	p.leave(place)
	if cause := context.Cause(c.life); err == nil && cause != ErrClosed {
		return cause // an invalid option of the client, or nil
	}
	return err
}

// stay joins again and again until the context ends. It returns the last place, which it has dropped.
func (p *participation) stay(ctx context.Context) (place *Hold, _ error) {
	for ctx.Err() == nil {
		next, err := p.client.hold(ctx, p.request(p.previousShards()), nil)
		if err != nil {
			if place == nil && ctx.Err() == nil && p.client.failure(ctx, err).isFinal() {
				return nil, err
			}
			p.pauseAfter(ctx, err)
			continue
		}
		place, p.logged = next, ""
		p.client.noteJoin(place.session, p.value)
		p.serve(ctx, place)
		place.session.locked(func() { place.session.drop(place) })
	}
	return place, nil
}

// serve starts the work of each shard, until the place is lost or the context ends.
func (p *participation) serve(ctx context.Context, place *Hold) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(place.ctx, cancel)()
	for isFirst := true; p.work != nil && ctx.Err() == nil && place.Held(); {
		h, err := p.nextShard(ctx, place.session)
		if err == nil {
			p.start(h, place, isFirst)
			isFirst, p.logged = false, ""
		} else if place.Held() && !errors.Is(err, ErrShardMoved) {
			p.pauseAfter(ctx, err)
		}
	}
	<-ctx.Done()
}

func (p *participation) nextShard(ctx context.Context, s *session) (*Hold, error) {
	token, err := p.client.token()
	if err != nil {
		return nil, err
	}
	return s.awaitGrant(ctx, &pb.HoldRequest_Hold{Target: &pb.HoldRequest_Hold_ShardOf{ShardOf: p.name},
		BearerToken: strings.ToValidUTF8(token, "?")})
}

func (p *participation) pauseAfter(ctx context.Context, err error) {
	if reason := p.client.failure(ctx, err).Reason; ctx.Err() == nil && reason != p.logged {
		p.logged = reason
		p.client.logIdleReplica(p.name, err)
	}
	pause(ctx, campaignDelay)
}

func (c *Client) logIdleReplica(group string, err error) {
	c.log().Error("synod: the replica cannot work, and keeps trying", "group", group, "error", err)
}

func (p *participation) start(h, place *Hold, isFirstSinceJoin bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if isFirstSinceJoin {
		clear(p.previous)
	}
	p.running[h], p.previous[h.grant.Shard] = struct{}{}, h
	go func() {
		defer p.release(h, place)
		(&Shard{h}).perform(context.WithoutCancel(h.ctx), p.offer)
	}()
}

// offer calls the work, and lets [Group.Locate] find the shard until it has returned.
func (p *participation) offer(ctx context.Context, s *Shard) error {
	p.mu.Lock()
	if p.previous[s.grant.Shard] == s.Hold { // otherwise it was lost before this goroutine started
		p.offered[s.Number()] = Location{Shard: s, ctx: ctx}
	}
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.offered[s.Number()].Shard == s {
			delete(p.offered, s.Number())
		}
	}()
	if l, exists := p.client.locators.Load(p.name); exists {
		l.(*locator).update(func() {})
	}
	return p.work(ctx, s)
}

// serving returns the shard of a key if its work runs here, and has no signal.
func (p *participation) serving(key string) (Location, bool) {
	p.mu.Lock()
	found, exists := p.offered[shardOf(key, max(p.shards, 1))]
	p.mu.Unlock()
	return found, exists && found.Shard.Held() && found.ctx.Err() == nil
}

func (p *participation) release(h, place *Hold) {
	p.mu.Lock()
	h.session.locked(func() { h.session.check(); h.session.drop(h) })
	end := context.Cause(h.ctx)
	delete(p.running, h)
	if end == ErrReleased && p.previous[h.grant.Shard] == h {
		delete(p.previous, h.grant.Shard)
	}
	p.mu.Unlock()
	if end != ErrReleased && place.Held() { // the loss of the place is logged once for all shards
		p.client.log().Warn("synod: a shard was lost", "shard", h.name, "error", end)
	}
}

func (p *participation) previousShards() []int32 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Sorted(maps.Keys(p.previous))
}

// leave waits while the sidecar moves the shards, and signals a loss to those that remain after their time.
func (p *participation) leave(place *Hold) {
	if place == nil {
		close(p.handedOver)
		return
	}
	place.awaitEnd(cmp.Or(p.finishWithin.AsDuration(), p.client.ttl))
	p.mu.Lock()
	remaining := slices.Collect(maps.Keys(p.running))
	p.mu.Unlock()
	why := &Error{Code: codes.Canceled, Reason: "CLOSED", Message: "its replica has left the group"}
	for _, h := range remaining {
		h.session.locked(func() { h.session.lose(h, h.loss(why)) })
	}
	close(p.handedOver)
	limit := time.Now().Add(p.client.ttl)
	for _, h := range remaining {
		if !h.awaitDrop(limit) {
			return // its shard stays held, so the place does not end yet
		}
	}
	place.awaitConfirmation()
}

// finishReplicas returns a function that waits until the replicas of a closing client have handed their shards
// over, or nil if there are none.
func (c *Client) finishReplicas() (wait func()) {
	var leaving []*participation
	for _, p := range c.replicas.Range {
		leaving = append(leaving, p.(*participation))
	}
	if leaving == nil {
		return nil
	}
	return func() {
		for _, p := range leaving {
			<-p.handedOver
		}
	}
}
