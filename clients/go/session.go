package synod

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/peer"
	"google.golang.org/protobuf/types/known/durationpb"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// patience is how long the client waits for an answer that the sidecar gives within 5 s.
const patience = 10 * time.Second

// session is one stream of Hold. When it ends, all its holds are lost.
type session struct {
	client *Client
	stream pb.HoldService_HoldClient
	socket *socket
	cancel context.CancelFunc
	wake   chan struct{} // has an element when the outbox may have one

	mu       sync.Mutex
	outbox   []*pb.HoldRequest
	holds    map[int64]*Hold
	lastID   int64
	pings    []time.Time // when the unanswered pings were sent
	answered int64       // the sequence number before that of pings[0]
	until    time.Time   // the end of the guarantee
	expiry   *time.Timer
	err      *Error // why the session has ended
}

func openSession(ctx context.Context, c *Client, token string) (*session, error) {
	streamCtx, cancel := context.WithCancel(withToken(context.Background(), token))
	stop := context.AfterFunc(ctx, cancel)
	s := &session{client: c, cancel: cancel, wake: make(chan struct{}, 1), holds: map[int64]*Hold{}}
	err := s.handshake(streamCtx)
	if !stop() {
		err = ctx.Err()
	}
	if err != nil {
		cancel()
		failure := *c.failure(ctx, err)
		failure.MaybeApplied = false // a session without holds harms nobody
		return nil, &failure
	}
	s.expiry = time.AfterFunc(c.ttl, func() { s.locked(s.check) })
	s.locked(s.ping)
	go s.keepAlive()
	go s.write()
	go s.read()
	return s, nil
}

func (s *session) handshake(ctx context.Context) (err error) {
	c := s.client
	if s.stream, err = pb.NewHoldServiceClient(c.conn).Hold(ctx); err != nil {
		return err
	}
	if connection, ok := peer.FromContext(s.stream.Context()); ok {
		s.socket, _ = connection.LocalAddr.(*socket)
	}
	open := &pb.HoldRequest_Open{Ttl: durationpb.New(c.ttl), Identity: c.identity, Namespace: c.namespace}
	if s.socket != nil {
		open.Socket = s.socket.describe()
	}
	_ = s.stream.Send(&pb.HoldRequest{Message: &pb.HoldRequest_Open_{Open: open}}) // Recv has the error
	_, err = s.stream.Recv()
	return err
}

func (s *session) locked(step func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	step()
}

func (s *session) isOpen() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err == nil && !s.isCut()
}

// keepAlive pings, and ends the session of a silent sidecar. It never sends, because Send may block.
func (s *session) keepAlive() {
	for pause(s.stream.Context(), s.pingInterval()) {
		s.locked(s.ping)
	}
}

func (s *session) pingInterval() time.Duration { return min(s.client.ttl/10, time.Second) }

// write is the only sender, so that no caller waits for a sidecar that does not read.
func (s *session) write() {
	for {
		select {
		case <-s.stream.Context().Done():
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

func (s *session) read() {
	defer s.cancel()
	for {
		response, err := s.stream.Recv()
		if err != nil {
			failure := s.client.failure(context.Background(), err)
			s.locked(func() { s.end(failure) })
			return
		}
		s.locked(func() { s.handle(response) })
	}
}

func (s *session) close() {
	s.locked(func() {
		s.end(closed())
		s.send(&pb.HoldRequest{Message: &pb.HoldRequest_Close_{Close: &pb.HoldRequest_Close{}}})
	})
	pause(s.stream.Context(), min(s.client.ttl, patience))
}

// The following methods need the mutex.

func (s *session) send(request *pb.HoldRequest) {
	s.outbox = append(s.outbox, request)
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

func (s *session) ping() {
	s.check() // the timer does not count the time in which the machine slept
	if s.err != nil {
		return
	}
	if time.Duration(len(s.pings))*s.pingInterval() > s.client.ttl+patience {
		s.end(s.client.silent())
		s.cancel()
		return
	}
	s.pings = append(s.pings, time.Now())
	ping := &pb.HoldRequest_Ping{Sequence: s.answered + int64(len(s.pings))}
	s.send(&pb.HoldRequest{Message: &pb.HoldRequest_Ping_{Ping: ping}})
}

func (s *session) handle(response *pb.HoldResponse) {
	if pong := response.GetPong(); pong != nil {
		s.pong(pong)
	} else if h := s.holds[response.GetGranted().GetId()]; h != nil {
		h.token = response.GetGranted().GetFencingToken()
		s.handOut(h)
	} else if h := s.holds[response.GetEnded().GetId()]; h != nil {
		ended := response.GetEnded()
		failure := &Error{Reason: ended.Reason, Message: ended.Message, cause: causes[ended.Reason]}
		if failure.Code.UnmarshalJSON([]byte(`"`+ended.Code+`"`)) != nil {
			failure.Code = codes.Unknown
		}
		s.forget(h, failure)
	}
}

// pong counts the guarantee from when the ping was sent, because the pong may be old.
func (s *session) pong(pong *pb.HoldResponse_Pong) {
	count := pong.Sequence - s.answered
	if count < 1 || count > int64(len(s.pings)) {
		return
	}
	until := s.pings[count-1].Add(pong.GuaranteedFor.AsDuration() - s.client.ttl/20)
	s.pings, s.answered = s.pings[count:], pong.Sequence
	s.check() // a loss is final, even if this pong would hide it
	if until.After(s.until) {
		s.until = until
		s.expiry.Reset(time.Until(until))
	}
	for _, h := range s.holds {
		s.handOut(h)
	}
}

func (s *session) isCut() bool { return s.socket != nil && s.socket.closed.Load() }

// isGuaranteed also reads the time of day, because the monotonic clock may stop while the machine sleeps.
func (s *session) isGuaranteed() bool {
	now := time.Now()
	return now.Before(s.until) && now.Round(0).Before(s.until.Round(0)) && !s.isCut()
}

func (s *session) handOut(h *Hold) {
	if h.token != 0 && !h.handedOut && h.ctx.Err() == nil && s.isGuaranteed() {
		h.handedOut = true
		close(h.granted)
	}
}

// check ends the granted holds if the guarantee has ended. Waiting holds keep their places.
func (s *session) check() {
	if s.isGuaranteed() {
		return
	}
	for _, h := range s.holds {
		if h.handedOut && h.ctx.Err() == nil {
			s.drop(h, h.loss(&Error{Code: codes.Unavailable, Reason: "GUARANTEE_ENDED",
				Message: "the sidecar has not confirmed the session in time"}))
		}
	}
}

// drop ends a hold here first, and then asks the sidecar to free it.
func (s *session) drop(h *Hold, cause error) {
	if h.ctx.Err() == nil {
		h.cancel(cause)
		s.send(&pb.HoldRequest{Message: &pb.HoldRequest_Drop_{Drop: &pb.HoldRequest_Drop{Id: h.id}}})
	}
}

// forget removes a hold of which the sidecar says nothing more.
func (s *session) forget(h *Hold, why *Error) {
	if h.handedOut && h.ctx.Err() == nil {
		why = h.loss(why)
	}
	h.cancel(why)
	delete(s.holds, h.id)
	close(h.gone)
}

func (s *session) end(why *Error) {
	if s.err == nil {
		s.err = why
		s.expiry.Stop()
		for _, h := range s.holds {
			s.forget(h, why)
		}
	}
}
