package synod

import (
	"context"
	"errors"
	"net"
	"slices"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// breakingWatches is a sidecar whose watches each send their messages, and then break.
type breakingWatches struct {
	pb.UnimplementedValueServiceServer
	scripts chan []*pb.WatchValuesResponse
	starts  chan int64
}

func (b *breakingWatches) ListValues(context.Context, *pb.ListValuesRequest) (*pb.ListValuesResponse, error) {
	return &pb.ListValuesResponse{Revision: int64(10 + len(b.starts))}, nil
}

func (b *breakingWatches) WatchValues(request *pb.WatchValuesRequest, stream pb.ValueService_WatchValuesServer) error {
	b.starts <- request.StartRevision
	for _, message := range <-b.scripts {
		_ = stream.Send(message)
	}
	return status.Error(codes.Unavailable, "broken")
}

func TestChangesKeepTheirPlaceAndEndInAnotherCluster(t *testing.T) {
	script := func(cluster string, revision int64) []*pb.WatchValuesResponse {
		created := &pb.WatchValuesResponse_Created{ClusterId: cluster}
		put := &pb.ValueEvent{Event: &pb.ValueEvent_Put{Put: &pb.KeyValue{ModRevision: revision}}}
		changes := &pb.WatchValuesResponse_Changes{Events: []*pb.ValueEvent{put}}
		return []*pb.WatchValuesResponse{{Message: &pb.WatchValuesResponse_Created_{Created: created}, Revision: revision - 1},
			{Message: &pb.WatchValuesResponse_Changes_{Changes: changes}, Revision: revision}}
	}
	sidecar := &breakingWatches{scripts: make(chan []*pb.WatchValuesResponse, 4), starts: make(chan int64, 4)}
	for _, each := range [][]*pb.WatchValuesResponse{nil, script("first", 11), script("", 12), script("second", 13)} {
		sidecar.scripts <- each
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	pb.RegisterValueServiceServer(server, sidecar)
	go func() { _ = server.Serve(listener) }()
	defer server.Stop()
	c := New(Endpoint(listener.Addr().String()), TokenFile(""))
	defer c.Close()

	var revisions []int64
	for change, end := range c.Changes(t.Context(), "", 0) {
		if revisions, err = append(revisions, change.Revision), end; len(revisions) == 3 {
			break
		}
	}
	starts := []int64{<-sidecar.starts, <-sidecar.starts, <-sidecar.starts, <-sidecar.starts}
	if !errors.Is(err, ErrRevisionCompacted) || !slices.Equal(revisions, []int64{11, 12, 0}) ||
		!slices.Equal(starts, []int64{11, 11, 12, 13}) {
		t.Fatalf("got the revisions %v from watches at %v, and the error %v", revisions, starts, err)
	}
}
