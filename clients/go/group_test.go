package synod_test

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	synod "synod.dev/synod.git/clients/go"
	"synod.dev/synod.git/clients/go/synodtest"
)

// startAgent returns an agent that forwards to a member.
func startAgent(t *testing.T, member *synodtest.Sidecar) *synodtest.Sidecar {
	response := must(http.Post("http://"+member.HTTPEndpoint+"/v1/OverviewService/GetOverview", "application/json",
		strings.NewReader("{}")))
	defer response.Body.Close()
	var overview struct{ Members []struct{ Address string } }
	is(t, json.NewDecoder(response.Body).Decode(&overview), nil)
	command := exec.Command(cmp.Or(os.Getenv("SYNODCTL"), "synodctl"), "dev", "--quiet", "--members",
		overview.Members[0].Address, "--", "sh", "-c", `echo "agent $SYNOD_ENDPOINT"; exec cat`)
	in, lines := must(command.StdinPipe()), bufio.NewScanner(must(command.StdoutPipe()))
	is(t, command.Start(), nil)
	t.Cleanup(func() { _ = in.Close(); is(t, command.Wait(), nil) })
	for lines.Scan() {
		if endpoint, found := strings.CutPrefix(lines.Text(), "agent "); found {
			return &synodtest.Sidecar{Endpoint: endpoint}
		}
	}
	t.Fatal("the agent has not started")
	return nil
}

type shardWork = func(context.Context, *synod.Shard) error

func untilSignal(ctx context.Context, _ *synod.Shard) error {
	<-ctx.Done()
	return ctx.Err()
}

// fleet runs the replicas of one group, and checks that no shard runs twice.
type fleet struct {
	t       *testing.T
	sidecar *synodtest.Sidecar
	name    string
	starts  atomic.Int32
	mu      sync.Mutex
	running map[int]string
}

type replica struct {
	*synod.Client
	leave func() // returns when it has left
}

func (f *fleet) client(identity string, options ...synod.Option) *synod.Client {
	return f.sidecar.Client(f.t, append([]synod.Option{synod.Namespace("default"), synod.Identity(identity),
		synod.Logger(slog.New(slog.DiscardHandler))}, options...)...)
}

func (f *fleet) group(shards int) *synod.Group {
	return f.client("router").Group(f.name, synod.Shards(shards))
}

func (f *fleet) start(identity string, shards int, work shardWork, options ...synod.Option) replica {
	c := f.client(identity, options...)
	ctx, cancel := context.WithCancel(context.Background())
	group := c.Group(f.name, synod.Shards(shards), synod.ReplicaValue([]byte(identity+":80")))
	result := inGoroutine(func() error { return group.Run(ctx, f.counted(identity, work)) })
	leave := sync.OnceFunc(func() { cancel(); is(f.t, <-result, nil) })
	f.t.Cleanup(leave)
	return replica{c, leave}
}

func (f *fleet) counted(identity string, work shardWork) shardWork {
	return func(ctx context.Context, s *synod.Shard) error {
		f.starts.Add(1)
		f.mu.Lock()
		if other, runs := f.running[s.Number()]; runs {
			f.t.Errorf("the shard %d runs at %s and at %s", s.Number(), other, identity)
		}
		f.running[s.Number()] = identity
		f.mu.Unlock()
		defer func() {
			f.mu.Lock()
			defer f.mu.Unlock()
			delete(f.running, s.Number())
		}()
		return work(ctx, s)
	}
}

func (f *fleet) owners() map[int]string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return maps.Clone(f.running)
}

func (f *fleet) shares() map[string]int {
	shares := map[string]int{}
	for _, owner := range f.owners() {
		shares[owner]++
	}
	return shares
}

func (f *fleet) await(shares map[string]int) {
	eventually(func() bool { return maps.Equal(f.shares(), shares) })
}

var groupTests = map[string]func(*testing.T, *fleet){
	"replicas share the shards evenly, and others find their owners": func(t *testing.T, f *fleet) {
		for _, identity := range []string{"a", "b", "c"} {
			f.start(identity, 9, untilSignal)
		}
		f.await(map[string]int{"a": 3, "b": 3, "c": 3})
		router := f.group(9)
		shard := router.ShardOf("tenant-17")
		owner := must(router.Owner(t.Context(), shard))
		sameOwner, _ := must(router.View(t.Context())).OwnerOf("tenant-17")
		if string(owner.Value) != f.owners()[shard]+":80" || owner.ID != sameOwner.ID ||
			len(must(router.Replicas(t.Context()))) != 3 {
			t.Fatalf("the owner is %+v or %+v, and the shards run at %v", owner, sameOwner, f.owners())
		}
		is(t, second(f.group(10).Owner(t.Context(), shard)), synod.ErrNotFound)
		hasReason(t, second(router.Owner(t.Context(), 9)), "ARGUMENT_INVALID", "9 shards")
	},

	"a moving shard keeps its token for longer than its TTL": func(t *testing.T, f *fleet) {
		const ttl = 10 * time.Second
		moving, finish := make(chan *synod.Shard, 2), make(chan struct{})
		first := f.start("a", 2, func(ctx context.Context, s *synod.Shard) error {
			if <-ctx.Done(); errors.Is(context.Cause(ctx), synod.ErrShardMoved) {
				moving <- s
				<-finish
			}
			return nil
		}, synod.TTL(ttl))
		f.await(map[string]int{"a": 2})
		f.start("b", 2, untilSignal)
		s := <-moving
		select {
		case <-s.Context().Done():
		case <-time.After(ttl + 2*time.Second):
		}
		isMoving, shares := s.Moving(), f.shares()
		_, err := first.Put(s.Context(), f.name, []byte("42"), synod.WhileHeld(s.Hold))
		close(finish)
		if !isMoving || shares["b"] != 0 || err != nil {
			t.Fatalf("moving is %v, the shares are %v, and the error is %v", isMoving, shares, err)
		}
		f.await(map[string]int{"a": 1, "b": 1})
		is(t, second(first.Put(t.Context(), f.name, nil, synod.WhileHeld(s.Hold))), synod.ErrLockLost)
	},

	"work that fails or panics starts again, and harms no other shard": func(t *testing.T, f *fleet) {
		var attempts atomic.Int32
		var logged logLines
		f.start("a", 3, func(ctx context.Context, s *synod.Shard) error {
			if s.Number() == 1 {
				switch attempts.Add(1) {
				case 1:
					return errors.New("the disk is full")
				case 2:
					panic("a bad record")
				}
			}
			return untilSignal(ctx, s)
		}, logged.option())
		eventually(func() bool { return attempts.Load() == 3 && len(f.owners()) == 3 })
		logged.await("the disk is full")
		if logged.await("a bad record"); f.starts.Load() != 5 {
			t.Fatalf("the work has started %d times", f.starts.Load())
		}
	},

	"a closing client lets its work store its position": func(t *testing.T, f *fleet) {
		var first atomic.Pointer[synod.Client]
		var stored atomic.Int32
		first.Store(f.start("a", 4, func(ctx context.Context, s *synod.Shard) error {
			<-ctx.Done()
			if second(first.Load().Put(s.Context(), f.name, nil, synod.WhileHeld(s.Hold))) == nil {
				stored.Add(1)
			}
			return nil
		}).Client)
		f.await(map[string]int{"a": 4})
		f.start("b", 4, untilSignal)
		if is(t, first.Load().Close(), nil); stored.Load() != 4 {
			t.Fatalf("%d positions were stored", stored.Load())
		}
		f.await(map[string]int{"b": 4})
	},

	"work that ignores its context keeps its shard after its replica has left": func(t *testing.T, f *fleet) {
		stuck, finish := make(chan *synod.Shard, 1), make(chan struct{})
		ctx, cancel := context.WithCancel(t.Context())
		group := f.client("a", synod.TTL(3*time.Second)).Group(f.name, synod.Shards(1))
		result := inGoroutine(func() error {
			return group.Run(ctx, func(_ context.Context, s *synod.Shard) error {
				stuck <- s
				<-finish
				return nil
			})
		})
		s := <-stuck
		f.start("b", 1, untilSignal)
		cancel()
		is(t, <-result, nil)
		is(t, s.EnsureHeld(), synod.ErrLockLost)
		must(f.client("checker").Put(t.Context(), f.name, nil, synod.WhileHeld(s.Hold)))
		equal(t, f.starts.Load(), 0)
		close(finish)
		f.await(map[string]int{"b": 1})
	},

	"work may close its own client": func(t *testing.T, f *fleet) {
		c := f.client("a")
		is(t, c.Group(f.name, synod.Shards(1)).Run(t.Context(), func(ctx context.Context, s *synod.Shard) error {
			_ = c.Close()
			return untilSignal(ctx, s)
		}), nil)
		router := f.group(1)
		eventually(func() bool { return len(must(router.Replicas(t.Context()))) == 0 })
	},

	"after an outage each replica has its previous shards, and a watch continues": func(t *testing.T, f *fleet) {
		p := startProxy(t, f.sidecar)
		for _, identity := range []string{"a", "b"} {
			defer f.start(identity, 8, untilSignal, synod.Endpoint(p.endpoint)).leave()
		}
		var current atomic.Bool
		var seen atomic.Pointer[synod.GroupView]
		router := f.client("router", synod.Endpoint(p.endpoint)).Group(f.name)
		go func() {
			for view := range router.WatchNotify(t.Context(), current.Store) {
				seen.Store(&view)
			}
		}()
		f.await(map[string]int{"a": 4, "b": 4})
		eventually(current.Load)
		before := f.owners()

		p.setDown(true)
		f.await(nil)
		direct := f.group(8)
		eventually(func() bool { return !current.Load() && len(must(direct.Replicas(t.Context()))) == 0 })
		p.setDown(false)

		if eventually(func() bool { return len(f.owners()) == 8 }); !maps.Equal(f.owners(), before) {
			t.Fatalf("the shards run at %v, and ran at %v", f.owners(), before)
		}
		replicas := must(direct.Replicas(t.Context()))
		eventually(func() bool {
			owner, _ := seen.Load().Owner(replicas[0].Shards[0])
			return current.Load() && owner.ID == replicas[0].ID
		})
	},

	"with a limit of one, each replica has its own number": func(t *testing.T, f *fleet) {
		for _, identity := range []string{"a", "b"} {
			group := f.client(identity).Group(f.name, synod.Shards(16), synod.MaxShards(1))
			go group.Run(t.Context(), f.counted(identity, untilSignal))
		}
		f.await(map[string]int{"a": 1, "b": 1})
	},

	"a client has one replica in a group at a time": func(t *testing.T, f *fleet) {
		group := f.client("a").Group(f.name)
		for range 2 {
			ctx, cancel := context.WithCancel(t.Context())
			result := inGoroutine(func() error { return group.Join(ctx) })
			eventually(func() bool { return len(must(group.Replicas(ctx))) == 1 })
			hasReason(t, group.Join(ctx), "ARGUMENT_INVALID", "already")
			cancel()
			if is(t, <-result, nil); len(must(group.Replicas(t.Context()))) != 0 {
				t.Fatal("the replica has not left")
			}
		}
	},

	"invalid settings fail the first join": func(t *testing.T, f *fleet) {
		c := f.client("a")
		hasReason(t, c.Group(f.name, synod.Shards(1025)).Run(t.Context(), untilSignal), "ARGUMENT_INVALID", "1025")
		hasReason(t, c.Group(f.name, synod.ReplicaValue(make([]byte, 513))).Join(t.Context()), "VALUE_TOO_LARGE", "512")
		hasReason(t, c.Group("a b").Join(t.Context()), "NAME_INVALID", "A-Z")
		hasReason(t, c.Group(f.name).Run(t.Context(), untilSignal), "ARGUMENT_INVALID", "set Shards")
		hasReason(t, c.Group(f.name, synod.Shards(1)).Join(t.Context()), "ARGUMENT_INVALID", "call Run")
	},
}

func holdAllShards(t *testing.T, f *fleet) {
	const ttl = 10 * time.Second
	var overdue atomic.Pointer[time.Time] // from then on, the remaining shards of a replica that leaves are lost
	all := f.start("a", 1024, func(ctx context.Context, _ *synod.Shard) error {
		<-ctx.Done()
		isOverdue := overdue.Load() != nil && time.Now().After(*overdue.Load())
		if !isOverdue && !errors.Is(context.Cause(ctx), synod.ErrShardMoved) {
			t.Error(context.Cause(ctx))
		}
		return nil
	}, synod.TTL(ttl))
	f.await(map[string]int{"a": 1024})
	end := time.Now().Add(ttl)
	overdue.Store(&end)
	if all.leave(); f.starts.Load() != 1024 || len(f.owners()) != 0 {
		t.Fatalf("the work has started %d times, and %d still run", f.starts.Load(), len(f.owners()))
	}
}

func TestGroups(t *testing.T) {
	t.Parallel()
	member := synodtest.Start(t)
	sidecars := map[string]*synodtest.Sidecar{"member": member, "agent": startAgent(t, member)}
	var groups atomic.Int32
	run := func(form, name string, test func(*testing.T, *fleet)) {
		t.Run(form+"/"+name, func(t *testing.T) {
			group := "orders-" + strconv.Itoa(int(groups.Add(1)))
			test(t, &fleet{t: t, sidecar: sidecars[form], name: group, running: map[int]string{}})
		})
	}
	var tests sync.WaitGroup // they mostly wait, so the number of processors should not limit them
	for form := range sidecars {
		for name, test := range groupTests {
			tests.Add(1)
			go func() {
				defer tests.Done()
				run(form, name, test)
			}()
		}
	}
	tests.Wait()
	// These run alone. On a busy machine, their requests would delay the sessions of the other tests.
	for form := range sidecars {
		if form == "agent" || os.Getenv("ALL_PLACES") != "" { // the Python client does this at a member
			run(form, "one replica holds all shards without a loss", holdAllShards)
		}
	}
}
