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

// stream is one call of Hold. It has a connection of its own, so that the next one does not use a connection that has
// become silent.
type stream struct {
	pb.HoldService_HoldClient
	conn   *grpc.ClientConn
	ctx    context.Context
	cancel context.CancelCauseFunc
	opened *pb.HoldResponse_Opened
}

// run opens the session, keeps it until no work is left, and closes it.
func (s *session) run(token string) {
	c := s.client
	defer s.witnesses.closeAllBut(0)
	st, err := s.connect(c.life, token, nil)
	if err != nil {
		failure := c.failure(c.life, err).withMaybeApplied(false) // a session without holds harms nobody
		s.locked(func() { s.end(failure) })
		return
	}
	defer st.conn.Close()
	defer st.cancel(nil)
	s.locked(func() {
		opened := st.opened
		s.conn, s.key, s.number, s.secret = st.conn, opened.GetSessionId(), opened.GetSessionNumber(), opened.GetSecret()
	})
	c.noteOutage(nil)
	s.locked(s.ping)
	close(s.opened)
	last := make(chan error, 1)
	go s.keepAlive()
	go s.write(st)
	go func() { last <- s.read(st) }()

	select {
	case <-s.idle.Done():
	case <-s.life.Done():
		st.cancel(nil)
		s.resume()
		<-s.idle.Done()
	}
	if s.life.Err() == nil {
		s.locked(func() {
			s.send(&pb.HoldRequest{Message: &pb.HoldRequest_Close_{Close: &pb.HoldRequest_Close{}}})
		})
		if pause(s.life, min(c.ttl, c.callLimit(), patience)) {
			return // the sidecar is silent
		}
		if st.cancel(nil); <-last == io.EOF {
			return
		}
	}
	s.closeByKey()
}

// connect returns a stream that has opened the session, or has resumed it. The context only limits this call.
func (s *session) connect(ctx context.Context, token string, resume *pb.HoldRequest_Resume) (*stream, error) {
	c := s.client
	conn, err := c.connect()
	if err != nil {
		return nil, err
	}
	st := &stream{conn: conn}
	st.ctx, st.cancel = context.WithCancelCause(withToken(context.Background(), token))
	defer context.AfterFunc(ctx, func() { st.cancel(ErrClosed) })()
	if err := s.handshake(st, resume); err != nil {
		defer conn.Close()
		defer st.cancel(nil)
		return nil, c.failure(st.ctx, err)
	}
	return st, nil
}

func (s *session) handshake(st *stream, resume *pb.HoldRequest_Resume) (err error) {
	c := s.client
	late := time.AfterFunc(patience, func() { st.cancel(c.silent()) })
	defer late.Stop()
	if st.HoldService_HoldClient, err = pb.NewHoldServiceClient(st.conn).Hold(st.ctx); err != nil {
		return err
	}
	open := &pb.HoldRequest_Open{Ttl: durationpb.New(c.ttl), Identity: c.identity, Namespace: c.namespace, Resume: resume,
		AnswersWake: true}
	if connection, ok := peer.FromContext(st.Context()); ok {
		if own, ok := connection.LocalAddr.(*socket); ok {
			open.Socket = s.witnesses.describe(own.Conn)
		}
	}
	_ = st.Send(&pb.HoldRequest{Message: &pb.HoldRequest_Open_{Open: open}}) // Recv has the error
	if headers, _ := st.Header(); headers != nil {
		c.reached.Store(true) // they also come without a quorum
		late.Reset(openPatience)
	}
	response, err := st.Recv()
	if st.opened = response.GetOpened(); err == nil {
		s.witnesses.closeAllBut(1)
	}
	return err
}

// keepAlive pings, and ends the session of a silent sidecar. It never sends, because Send may block.
func (s *session) keepAlive() {
	for pause(s.life, s.pingInterval()) {
		s.locked(s.ping)
	}
}

// write is the only sender, so that no caller waits for a sidecar that does not read.
func (s *session) write(st *stream) {
	for {
		select {
		case <-s.life.Done():
			return
		case <-s.wake:
		}
		var requests []*pb.HoldRequest
		s.locked(func() { requests, s.outbox = s.outbox, nil })
		for _, request := range requests {
			_ = st.Send(request) // Recv has the error
		}
	}
}

func (s *session) read(st *stream) error {
	for {
		response, err := st.Recv()
		if err != nil {
			// The error may be about another hold. The next session shows whether it lasts.
			failure := s.client.failure(st.ctx, err).asTemporary()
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
