package synod

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/durationpb"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// granted returns a hold whose grant has arrived, in a session without a stream and without a guarantee.
func granted(t *testing.T) (*session, *Hold) {
	s := newSession(&Client{ttl: time.Hour})
	h := newHold(t.Context(), s, &pb.HoldRequest_Hold{})
	h.id, s.holds[1] = 1, h
	s.handle(&pb.HoldResponse{Message: &pb.HoldResponse_Granted_{Granted: &pb.HoldResponse_Granted{Id: 1, FencingToken: 7}}})
	return s, h
}

// answer handles the pong of a ping that was sent some time ago.
func answer(s *session, ago time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pong(&pb.HoldResponse_Pong{Sequence: s.guarantee.ping(now().add(-ago)), GuaranteedFor: durationpb.New(time.Hour)})
}

func TestAGrantWaitsForAPongThatIsNotTooOld(t *testing.T) {
	s, h := granted(t)
	if answer(s, 58*time.Minute); h.handedOut {
		t.Fatal("the guarantee must count from the ping, less a twentieth of the TTL")
	}
	if answer(s, 0); !h.handedOut || !h.Held() {
		t.Fatal("the grant was not handed out")
	}
}

func TestALaterPongDoesNotUndoALoss(t *testing.T) {
	s, h := granted(t)
	answer(s, 0)
	s.guarantee.until = now()
	answer(s, 0)
	if err := h.EnsureHeld(); !errors.Is(err, ErrLockLost) || h.GuaranteedFor() != 0 {
		t.Fatalf("got %v, want a loss", err)
	}
}

func TestALostHoldIsDroppedOnlyWhenItIsReleased(t *testing.T) {
	s, h := granted(t)
	answer(s, 0)
	if s.guarantee.until = now(); h.Held() || len(s.outbox) > 0 {
		t.Fatalf("got %v, want a loss without a drop", s.outbox)
	}
	if err := h.Release(); !errors.Is(err, ErrLockLost) || s.outbox[0].GetDrop().GetId() != 1 {
		t.Fatalf("got %v and %v, want a loss and a drop", err, s.outbox)
	}
}

// CutConnection lets the tests of the package synod_test close the socket of the current session, as a reset does.
func CutConnection(c *Client) { _ = c.session.Load().conn.Close() }

// FinishWithinOf returns the time to finish of a job with these options.
func FinishWithinOf(options ...JobOption) (time.Duration, error) {
	request, err := jobRequest("report", "@daily", func(context.Context, *Run) error { return nil }, options)
	return request.GetJob().GetFinishWithin().AsDuration(), err
}

// hungClient returns a client whose sidecar opens the session, and then neither reads nor answers.
func hungClient(t *testing.T, ttl time.Duration) (*Client, *session) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	hang := func(_ any, stream grpc.ServerStream) error {
		err := stream.SendMsg(&pb.HoldResponse{})
		<-stream.Context().Done()
		return err
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(hang), grpc.InitialWindowSize(1<<16))
	go func() { _ = server.Serve(listener) }()
	c := New(Endpoint(listener.Addr().String()), TokenFile(""), TTL(ttl), Timeout(time.Second))
	t.Cleanup(func() { server.Stop(); _ = c.Close() })
	s, err := c.open(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	return c, s
}

func TestASilentSidecarEndsTheSessionWhileSendBlocks(t *testing.T) {
	c, s := hungClient(t, time.Second)
	large := &pb.HoldRequest{Message: &pb.HoldRequest_Hold_{Hold: &pb.HoldRequest_Hold{Value: make([]byte, 1<<20)}}}
	s.locked(func() {
		s.send(large)
		s.send(large)
		s.guarantee.pings = make([]moment, (c.ttl+patience)/s.pingInterval()) // skips most of the silence
	})
	if pause(s.life, time.Minute) {
		t.Fatal("the session has not ended")
	}
	if next, err := c.open(t.Context(), ""); err != nil || next.conn == s.conn {
		t.Fatalf("got %v, want a session with a new connection", err)
	}
}

func TestAWaitWithALimitDoesNotDependOnTheTimeout(t *testing.T) {
	t.Parallel()
	c, _ := hungClient(t, time.Hour)
	c.timeout = time.Hour
	if _, err := c.Lock(t.Context(), "a", Wait(time.Millisecond)); !errors.Is(err, errLate) {
		t.Fatalf("got %v, want the error for a silent sidecar", err)
	}
}

func TestAWaitAtASilentSidecarEndsAndDropsItsHold(t *testing.T) {
	t.Parallel()
	c, s := hungClient(t, time.Hour)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var failure *Error
	if _, err := c.Lock(ctx, "a", Wait(0)); !errors.As(err, &failure) || *failure != *c.silent() {
		t.Fatalf("got %v, want the error for a silent sidecar", err)
	}
	s.locked(func() {
		if s.holds[1].ctx.Err() == nil {
			t.Error("the hold was not dropped")
		}
	})
}
