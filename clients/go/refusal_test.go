package synod

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// fullSidecar has memory only for the first hold of a session.
type fullSidecar struct {
	pb.UnimplementedHoldServiceServer
}

func (fullSidecar) Hold(stream pb.HoldService_HoldServer) error {
	for {
		request, err := stream.Recv()
		if err != nil || request.GetClose() != nil {
			return err
		}
		response, id := &pb.HoldResponse{}, request.GetHold().GetId()
		switch {
		case request.GetOpen() != nil:
			response.Message = &pb.HoldResponse_Opened_{Opened: &pb.HoldResponse_Opened{}}
		case request.GetPing() != nil:
			pong := &pb.HoldResponse_Pong{Sequence: request.GetPing().Sequence, GuaranteedFor: durationpb.New(time.Hour)}
			response.Message = &pb.HoldResponse_Pong_{Pong: pong}
		case id == 1:
			response.Message = &pb.HoldResponse_Registered_{Registered: &pb.HoldResponse_Registered{Id: 1, Version: 1}}
		case request.GetSet() != nil:
			refusal := &pb.HoldResponse_Ended{Reason: "OVERLOADED", Code: "RESOURCE_EXHAUSTED"}
			response.Message = &pb.HoldResponse_Registered_{Registered: &pb.HoldResponse_Registered{Id: 1, Version: 1, Error: refusal}}
		default:
			response.Message = &pb.HoldResponse_Ended_{Ended: &pb.HoldResponse_Ended{Id: request.GetDrop().GetId()}}
		}
		if err := stream.Send(response); err != nil {
			return err
		}
	}
}

func TestSetReportsTheLastRefusalAtItsTimeout(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	pb.RegisterHoldServiceServer(server, fullSidecar{})
	go func() { _ = server.Serve(listener) }()
	defer server.Stop()
	c := New(Endpoint(listener.Addr().String()), TokenFile(""), TTL(time.Hour), Timeout(2*time.Second))
	defer c.Close()
	r, err := c.Register(t.Context(), "k", nil)
	if err != nil {
		t.Fatal(err)
	}
	var failure *Error
	if err := r.Set(t.Context(), nil); !errors.As(err, &failure) || failure.Reason != "OVERLOADED" || !failure.MaybeApplied {
		t.Fatalf("got %#v, want the refusal of the sidecar", err)
	}
}

// refusingSidecar ends each put with its next error.
type refusingSidecar struct {
	pb.UnimplementedValueServiceServer
	refusals chan error
}

func (s refusingSidecar) PutValue(context.Context, *pb.PutValueRequest) (*pb.PutValueResponse, error) {
	return nil, <-s.refusals
}

func TestARefusedWriteIsRepeatedUntilItMayHaveBeenApplied(t *testing.T) {
	t.Parallel()
	refusals := make(chan error, 4)
	refuse := func(code codes.Code, reason string, metadata map[string]string) {
		refusal, err := status.New(code, "refused").WithDetails(&errdetails.ErrorInfo{Reason: reason, Metadata: metadata})
		if err != nil {
			t.Fatal(err)
		}
		refusals <- refusal.Err()
	}
	refuse(codes.ResourceExhausted, "OVERLOADED", nil)
	refuse(codes.Unavailable, "NO_LEADER", nil)
	refuse(codes.Unavailable, "DRAINING", nil)
	refuse(codes.Unavailable, "NO_LEADER", map[string]string{"maybe_applied": "true"})
	close(refusals)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	pb.RegisterValueServiceServer(server, refusingSidecar{refusals: refusals})
	go func() { _ = server.Serve(listener) }()
	defer server.Stop()
	c := New(Endpoint(listener.Addr().String()), TokenFile(""), Timeout(time.Minute))
	defer c.Close()
	var failure *Error
	if _, err := c.Put(t.Context(), "k", nil); !errors.As(err, &failure) || !failure.MaybeApplied || len(refusals) > 0 {
		t.Fatalf("got %#v with %d refusals left, want the last one", err, len(refusals))
	}
}
