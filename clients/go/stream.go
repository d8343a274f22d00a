package synod

import (
	"context"
	"io"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"
	"google.golang.org/protobuf/types/known/durationpb"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// lastAttemptMax is how long a closed client tries to close a session whose stream has ended.
const lastAttemptMax = time.Second

// run opens the stream of the session, serves it until no work is left, and closes the session. The stream has
// a connection of its own, so that the next session does not use one that has become silent.
func (s *session) run(token string) {
	c := s.client
	ctx, cancel := context.WithCancelCause(withToken(context.Background(), token))
	defer cancel(nil)
	conn, err := c.connect()
	if err == nil {
		defer conn.Close()
		late := time.AfterFunc(patience, func() { cancel(c.silent()) })
		stop := context.AfterFunc(c.life, func() { cancel(ErrClosed) })
		err = s.handshake(ctx, conn, late)
		late.Stop()
		stop()
	}
	if err != nil {
		failure := c.failure(ctx, err).withMaybeApplied(false) // a session without holds harms nobody
		s.locked(func() { s.end(failure) })
		return
	}
	if s.socket != nil {
		defer s.socket.keepOpen()()
	}
	c.noteOutage(nil)
	s.locked(s.ping)
	close(s.opened)
	last := make(chan error, 1)
	go s.keepAlive()
	go s.write()
	go func() { last <- s.read(ctx) }()

	<-s.idle.Done()
	if s.life.Err() == nil {
		s.locked(func() {
			s.send(&pb.HoldRequest{Message: &pb.HoldRequest_Close_{Close: &pb.HoldRequest_Close{}}})
		})
		if pause(s.life, min(c.ttl, c.callLimit(), patience)) {
			return // the sidecar is silent
		}
		if cancel(nil); <-last == io.EOF {
			return
		}
	}
	if s.key != 0 { // a sidecar of release 0.3.0 sends none
		s.closeByKey()
	}
}

func (s *session) handshake(ctx context.Context, conn *grpc.ClientConn, late *time.Timer) (err error) {
	c := s.client
	s.conn = conn
	if s.stream, err = pb.NewHoldServiceClient(conn).Hold(ctx); err != nil {
		return err
	}
	open := &pb.HoldRequest_Open{Ttl: durationpb.New(c.ttl), Identity: c.identity, Namespace: c.namespace}
	if connection, ok := peer.FromContext(s.stream.Context()); ok {
		s.locked(func() { s.socket, _ = connection.LocalAddr.(*socket) })
	}
	if s.socket != nil {
		open.Socket = s.socket.describe()
	}
	_ = s.stream.Send(&pb.HoldRequest{Message: &pb.HoldRequest_Open_{Open: open}}) // Recv has the error
	if headers, _ := s.stream.Header(); headers != nil {
		c.reached.Store(true) // they also come without a quorum
		late.Reset(openPatience)
	}
	response, err := s.stream.Recv()
	opened := response.GetOpened()
	s.locked(func() {
		s.key, s.number, s.hasJobs = opened.GetSessionId(), opened.GetSessionNumber(), opened.GetJobs()
		s.hasJobControl, s.hasGroups = opened.GetJobControl(), opened.GetGroups()
		s.hasLockSets, s.hasBoundKeys = opened.GetLockSets(), opened.GetBoundKeys()
	})
	return err
}

// keepAlive pings, and ends the session of a silent sidecar. It never sends, because Send may block.
func (s *session) keepAlive() {
	for pause(s.life, s.pingInterval()) {
		s.locked(s.ping)
	}
}

// write is the only sender, so that no caller waits for a sidecar that does not read.
func (s *session) write() {
	for {
		select {
		case <-s.life.Done():
			return
		case <-s.wake:
		}
		var requests []*pb.HoldRequest
		s.locked(func() { requests, s.outbox = s.outbox, nil })
		for _, request := range requests {
			_ = s.stream.Send(request) // Recv has the error
		}
	}
}

func (s *session) read(ctx context.Context) error {
	for {
		response, err := s.stream.Recv()
		if err != nil {
			// The error may be about another hold. The next session shows whether it lasts.
			failure := s.client.failure(ctx, err).asTemporary()
			s.locked(func() { s.end(failure) })
			return err
		}
		s.locked(func() { s.handle(response) })
	}
}

// closeByKey frees the claims of a stream that has ended. It does not give up after the TTL, because sessions
// do not expire without a quorum.
func (s *session) closeByKey() {
	c := s.client
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer context.AfterFunc(c.life, func() { pause(ctx, lastAttemptMax); cancel() })()
	for delay := retryDelay; ; delay = longer(delay) {
		isLast := c.life.Err() != nil
		if err := s.tryToClose(ctx); err == nil || isLast || c.life.Err() == nil && !c.failure(ctx, err).isTemporary() {
			return
		}
		pause(c.life, delay)
	}
}

func (s *session) tryToClose(ctx context.Context) error {
	token, err := s.client.token()
	if err != nil {
		return err
	}
	conn, err := s.client.connect()
	if err != nil {
		return err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(withToken(ctx, token), patience)
	defer cancel()
	_, err = pb.NewSessionServiceClient(conn).CloseSession(ctx, &pb.CloseSessionRequest{SessionId: s.key})
	return err
}
