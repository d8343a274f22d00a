package synod

import (
	"context"
	"errors"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// granted returns a hold whose grant has arrived, in a session without a stream and without a guarantee.
func granted(t *testing.T) (*session, *Hold) {
	s := &session{client: &Client{ttl: time.Hour}, socket: &socket{}, expiry: time.NewTimer(time.Hour)}
	h := &Hold{session: s, id: 1, granted: make(chan struct{})}
	h.ctx, h.cancel = context.WithCancelCause(t.Context())
	s.holds = map[int64]*Hold{1: h}
	s.handle(&pb.HoldResponse{Message: &pb.HoldResponse_Granted_{Granted: &pb.HoldResponse_Granted{Id: 1, FencingToken: 7}}})
	return s, h
}

// answer handles the pong of a ping that was sent some time ago.
func answer(s *session, ago time.Duration) {
	s.pings = append(s.pings, time.Now().Add(-ago))
	s.pong(&pb.HoldResponse_Pong{Sequence: s.answered + 1, GuaranteedFor: durationpb.New(time.Hour)})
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
	s.until = time.Now()
	answer(s, 0)
	if err := h.EnsureHeld(); !errors.Is(err, ErrLockLost) || s.outbox[0].GetDrop().GetId() != 1 {
		t.Fatalf("got %v and %v, want a loss and a drop", err, s.outbox)
	}
}

func TestAClosedSocketEndsTheGuaranteeAtOnce(t *testing.T) {
	s, h := granted(t)
	answer(s, 0)
	if s.socket.closed.Store(true); h.Held() {
		t.Fatal("the hold is still held")
	}
}
