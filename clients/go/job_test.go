package synod_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"

	synod "synod.dev/synod.git/clients/go"
	pb "synod.dev/synod.git/clients/go/coordinationv1"
	"synod.dev/synod.git/clients/go/synodtest"
)

// script is a sidecar that answers only open and ping by itself.
type script struct {
	pb.UnimplementedHoldServiceServer
	pb.UnimplementedSessionServiceServer
	t        *testing.T
	requests chan *pb.HoldRequest
	pings    atomic.Int64
	mu       sync.Mutex
	stream   pb.HoldService_HoldServer

	stuck   chan *pb.ReportStuckWorkRequest
	resumes chan *pb.HoldRequest_Open
	kept    atomic.Pointer[[]int64] // by the last ping of a resumed stream
	expired atomic.Bool
	closed  chan int64 // the keys of the sessions that were closed
}

func startScript(t *testing.T, options ...synod.Option) (*script, *synod.Client) {
	t.Parallel()
	s, server := &script{t: t, requests: make(chan *pb.HoldRequest, 16)}, grpc.NewServer()
	s.stuck, s.resumes = make(chan *pb.ReportStuckWorkRequest, 16), make(chan *pb.HoldRequest_Open, 16)
	s.closed = make(chan int64, 16)
	pb.RegisterHoldServiceServer(server, s)
	pb.RegisterSessionServiceServer(server, s)
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	go server.Serve(listener)
	c := synod.New(append([]synod.Option{synod.Endpoint(listener.Addr().String()), synod.TTL(time.Hour),
		synod.Namespace("default"), synod.Logger(slog.New(slog.DiscardHandler))}, options...)...)
	t.Cleanup(func() { server.Stop(); _ = c.ForceClose() })
	return s, c
}

const scriptKey, scriptSecret = 42, "secret"

func (s *script) Hold(stream pb.HoldService_HoldServer) error {
	for {
		switch request, err := stream.Recv(); {
		case err != nil:
			return err
		case request.GetClose() != nil:
			s.closed <- scriptKey
			return nil
		case request.GetOpen().GetResume() != nil:
			return s.resume(stream, request.GetOpen())
		case request.GetOpen() != nil:
			s.mu.Lock()
			s.stream = stream
			s.mu.Unlock()
			s.send(&pb.HoldResponse{Message: &pb.HoldResponse_Opened_{Opened: &pb.HoldResponse_Opened{
				SessionId: scriptKey, Secret: []byte(scriptSecret)}}})
		case request.GetPing() != nil:
			pong := &pb.HoldResponse_Pong{Sequence: request.GetPing().Sequence, GuaranteedFor: durationpb.New(time.Hour)}
			s.send(&pb.HoldResponse{Message: &pb.HoldResponse_Pong_{Pong: pong}})
			s.pings.Add(1)
		default:
			s.requests <- request
		}
	}
}

func (s *script) resume(stream pb.HoldService_HoldServer, open *pb.HoldRequest_Open) error {
	s.resumes <- open
	if s.expired.Load() {
		return must(status.New(codes.NotFound, "").WithDetails(&errdetails.ErrorInfo{Reason: "SESSION_EXPIRED"})).Err()
	}
	_ = stream.Send(&pb.HoldResponse{Message: &pb.HoldResponse_Opened_{Opened: &pb.HoldResponse_Opened{}}})
	for {
		request, err := stream.Recv()
		if err != nil || s.expired.Load() {
			return err
		}
		s.kept.Store(&request.GetPing().KeptTokens)
		_ = stream.Send(&pb.HoldResponse{Message: &pb.HoldResponse_Pong_{Pong: &pb.HoldResponse_Pong{}}})
	}
}

func (s *script) ReportStuckWork(_ context.Context, r *pb.ReportStuckWorkRequest) (*pb.ReportStuckWorkResponse, error) {
	s.stuck <- r
	return &pb.ReportStuckWorkResponse{}, nil
}

func (s *script) CloseSession(_ context.Context, r *pb.CloseSessionRequest) (*pb.CloseSessionResponse, error) {
	s.closed <- r.SessionId
	return &pb.CloseSessionResponse{}, nil
}

func (s *script) send(response *pb.HoldResponse) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_ = s.stream.Send(response)
}

func (s *script) hold() int64 { return (<-s.requests).GetHold().Id }

func (s *script) grant(id int64, attempt int32) int64 {
	granted := &pb.HoldResponse_Granted{Id: id, FencingToken: id, Attempt: attempt}
	s.send(&pb.HoldResponse{Message: &pb.HoldResponse_Granted_{Granted: granted}})
	return id
}

func (s *script) end(id int64, reason, code string) {
	s.send(&pb.HoldResponse{Message: &pb.HoldResponse_Ended_{Ended: &pb.HoldResponse_Ended{Id: id, Reason: reason, Code: code}}})
}

func (s *script) expectDrop(id int64, outcome string) {
	s.t.Helper()
	if request := <-s.requests; request.GetDrop().GetId() != id || request.GetDrop().Outcome.String() != "JOB_OUTCOME_"+outcome {
		s.t.Fatalf("got %v, want a drop of %d with %s", request, id, outcome)
	}
}

func (s *script) confirm(id int64, outcome string) {
	s.t.Helper()
	s.expectDrop(id, outcome)
	s.end(id, "DROPPED", "OK")
}

// confirmLate fails if the client closes its session before it has the confirmation.
func (s *script) confirmLate(id int64, closed chan error) {
	s.t.Helper()
	before := s.pings.Load()
	if eventually(func() bool { return s.pings.Load() > before+1 || len(closed) > 0 }); len(closed) > 0 {
		s.t.Fatal("the client did not wait for the outcome")
	}
	s.end(id, "DROPPED", "OK")
	is(s.t, <-closed, nil)
}

func inGoroutine(call func() error) chan error {
	result := make(chan error, 1)
	go func() { result <- call() }()
	return result
}

func goJob(ctx context.Context, c *synod.Client, work func(context.Context, *synod.Run) error) chan error {
	return inGoroutine(func() error { return c.RunJob(ctx, "report", "@daily", work, synod.FinishWithin(0)) })
}

func TestADueRunStartsOnceAndABadScheduleFails(t *testing.T) {
	t.Parallel()
	c := synodtest.Start(t).Client(t)
	work := func(ctx context.Context, r *synod.Run) error {
		if r.Planned().Unix()%(8760*3600) != 0 || r.Attempt() != 1 {
			t.Errorf("got attempt %d for %v", r.Attempt(), r.Planned())
		}
		return second(c.Put(ctx, "done", nil, synod.WhileHeld(r.Hold)))
	}
	for _, want := range []bool{true, false} {
		if ran, err := c.RunDue(t.Context(), "report", "@every 8760h", work); ran != want || err != nil {
			t.Fatalf("got %v and %v, want %v", ran, err, want)
		}
	}
	hasReason(t, c.RunJob(t.Context(), "report", "0 3 30 2 *", work), "ARGUMENT_INVALID", "")
	hasReason(t, c.RunJob(t.Context(), "report", "@daily", work, synod.Zone("\xff")), "ARGUMENT_INVALID", "zone")
}

func TestAFailedRunIsRecordedAndTheJobContinues(t *testing.T) {
	s, c := startScript(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	job := goJob(ctx, c, func(ctx context.Context, r *synod.Run) error {
		switch r.Attempt() {
		case 1:
			return errors.New("the work has failed")
		case 3:
			cancel()
		}
		return ctx.Err()
	})
	s.confirm(s.grant(s.hold(), 1), "FAILED")
	s.end(s.hold(), "STATE_QUOTA", "RESOURCE_EXHAUSTED")
	s.confirm(s.grant(s.hold(), 2), "SUCCEEDED")
	s.confirm(s.grant(s.hold(), 3), "LOST")
	is(t, <-job, nil)
}

func TestARunThatPanicsHasFailed(t *testing.T) {
	s, c := startScript(t)
	job := inGoroutine(func() (err error) {
		defer func() { err, _ = recover().(error) }()
		return c.RunJob(t.Context(), "report", "@daily", func(context.Context, *synod.Run) error { panic(net.ErrClosed) })
	})
	s.confirm(s.grant(s.hold(), 1), "FAILED")
	is(t, <-job, net.ErrClosed)
}

func TestAGrantThatCrossesACloseIsNotStarted(t *testing.T) {
	s, c := startScript(t)
	job := goJob(t.Context(), c, unexpected)
	id := s.hold()
	closed := inGoroutine(c.Close)
	s.expectDrop(id, "NOT_STARTED")
	s.confirmLate(s.grant(id, 1), closed)
	is(t, <-job, nil)
}

func TestAClosingClientWaitsUntilASuccessIsStored(t *testing.T) {
	s, c := startScript(t)
	begun := make(chan struct{})
	job := goJob(t.Context(), c, func(ctx context.Context, r *synod.Run) error {
		close(begun)
		<-ctx.Done()
		r.MarkFinished()
		return nil
	})
	id := s.grant(s.hold(), 1)
	<-begun
	closed := inGoroutine(c.Close)
	s.expectDrop(id, "SUCCEEDED")
	s.confirmLate(id, closed)
	is(t, <-job, nil)
}

func TestARunThatEndsAfterItsSignalIsLostUnlessItHasFinished(t *testing.T) {
	s, c := startScript(t)
	for _, each := range []struct {
		marks          bool
		returned, want error
		outcome        string
	}{{false, nil, context.Canceled, "LOST"}, {true, nil, nil, "SUCCEEDED"}, {true, net.ErrClosed, net.ErrClosed, "LOST"}} {
		ctx, cancel := context.WithCancel(t.Context())
		due := inGoroutine(func() error {
			return second(c.RunDue(ctx, "report", "@daily", func(_ context.Context, r *synod.Run) error {
				defer r.Release()
				if cancel(); each.marks {
					r.MarkFinished()
				}
				return each.returned
			}, synod.FinishWithin(0)))
		})
		s.confirm(s.grant(s.hold(), 1), each.outcome)
		is(t, <-due, each.want)
	}
}

func TestNoRunStartsBesideTheWorkOfOneThatWasStoppedByForce(t *testing.T) {
	s, c := startScript(t)
	w := newStubborn()
	due := inGoroutine(func() error { return second(c.RunDue(t.Context(), "report", "@daily", w.run)) })
	id := s.grant(s.hold(), 1)
	<-w.begun
	s.end(id, "STOPPED", "ABORTED")
	<-w.signalled
	next := inGoroutine(func() error { return second(c.RunDue(t.Context(), "report", "@daily", unexpected)) })
	s.confirm(s.grant(s.hold(), 1), "NOT_STARTED")
	is(t, <-next, nil)
	goJob(t.Context(), c, func(context.Context, *synod.Run) error { return nil })
	s.confirm(s.grant(s.hold(), 1), "NOT_STARTED")
	close(w.end)
	is(t, <-due, synod.ErrLockLost)
	s.confirm(s.grant(s.hold(), 1), "SUCCEEDED")
}

func TestTheDefaultTimeToFinishComesFromTheEnvironment(t *testing.T) {
	for given, want := range map[string]time.Duration{"": 25 * time.Second, "0": 0, "595": 595 * time.Second} {
		t.Setenv("SYNOD_FINISH_SECONDS", given)
		equal(t, must(synod.FinishWithinOf()), want)
		equal(t, must(synod.FinishWithinOf(synod.FinishWithin(0))), 0)
	}
	for _, given := range []string{"25s", "-1", "1.5", "99999999999"} {
		t.Setenv("SYNOD_FINISH_SECONDS", given)
		hasReason(t, second(synod.FinishWithinOf()), "ARGUMENT_INVALID", "SYNOD_FINISH_SECONDS")
	}
}

func TestARunFinishesAfterItsContextHasEndedAndItsClientIsClosed(t *testing.T) {
	s, c := startScript(t)
	ctx, cancel := context.WithCancel(t.Context())
	begun, finish := make(chan struct{}), make(chan struct{})
	job := inGoroutine(func() error {
		return c.RunJob(ctx, "report", "@daily", func(ctx context.Context, _ *synod.Run) error {
			close(begun)
			<-finish
			return ctx.Err()
		}, synod.FinishWithin(time.Hour))
	})
	id := s.grant(s.hold(), 1)
	<-begun
	cancel()
	closed := inGoroutine(c.Close)
	before := s.pings.Load()
	eventually(func() bool { return s.pings.Load() > before+1 })
	close(finish)
	s.confirm(id, "SUCCEEDED")
	is(t, <-closed, nil)
	is(t, <-job, nil)
}

func TestARunThatDoesNotFinishInTimeIsAGracefulStop(t *testing.T) {
	s, c := startScript(t)
	job := inGoroutine(func() error {
		return c.RunJob(t.Context(), "report", "@daily", func(ctx context.Context, _ *synod.Run) error {
			_ = c.Close()
			<-ctx.Done()
			return ctx.Err()
		}, synod.FinishWithin(time.Millisecond))
	})
	id := s.grant(s.hold(), 1)
	if drop := (<-s.requests).GetDrop(); !drop.GetGraceful() {
		t.Fatalf("got %v, want a graceful drop", drop)
	}
	s.end(id, "DROPPED", "OK")
	is(t, <-job, nil)
}

func TestAJobOverTheLimitOfTheSidecarIsLogged(t *testing.T) {
	var lines logLines
	s, c := startScript(t, lines.option())
	goJob(t.Context(), c, unexpected)
	s.end(s.hold(), "OVERLOADED", "RESOURCE_EXHAUSTED")
	lines.await("the job does not run")
}

func unexpected(context.Context, *synod.Run) error { panic("the run must not start") }
