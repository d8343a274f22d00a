package synod

import (
	"context"
	"time"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

const keptTokensMax = 1024

// resume renews a session whose stream has ended, for as long as work may run under its locks. That work has got its
// signal, so the pongs guarantee nothing to it. They only keep the next holder waiting.
func (s *session) resume() {
	for delay := retryDelay; len(s.secret) > 0 && s.isNeeded(); delay = longer(delay) {
		err := s.renew()
		if err == nil || s.client.failure(s.idle, err).Reason == "SESSION_EXPIRED" {
			return
		}
		pause(s.idle, min(delay, s.pingInterval()))
	}
}

func (s *session) isNeeded() (is bool) {
	s.locked(func() { is = s.hasAny((*Hold).mayHaveWork) })
	return is
}

// renew pings over one further stream. It returns nil when the last work has ended.
func (s *session) renew() error {
	token, err := s.client.token()
	if err != nil {
		return err
	}
	st, err := s.connect(s.idle, token, &pb.HoldRequest_Resume{SessionId: s.key, Secret: s.secret})
	if err != nil {
		return err
	}
	defer st.conn.Close()
	defer st.cancel(nil)
	defer context.AfterFunc(s.idle, func() { st.cancel(nil) })() // Send may block
	go func() {
		silence := time.AfterFunc(patience, func() { st.cancel(s.client.silent()) })
		defer silence.Stop()
		for ; ; silence.Reset(patience) {
			if _, err := st.Recv(); err != nil {
				st.cancel(s.client.failure(st.ctx, err))
				return
			}
		}
	}()
	for sequence := int64(1); ; sequence++ {
		ping := &pb.HoldRequest_Ping{Sequence: sequence}
		if s.locked(func() { ping.KeptTokens = s.keptTokens() }); len(ping.KeptTokens) == 0 {
			return nil
		} else if len(ping.KeptTokens) > keptTokensMax {
			ping.KeptTokens = nil // so that the sidecar keeps all
		}
		_ = st.Send(&pb.HoldRequest{Message: &pb.HoldRequest_Ping_{Ping: ping}}) // Recv has the error
		select {
		case <-s.workEnded:
		case <-time.After(s.pingInterval()):
		case <-st.ctx.Done():
			return context.Cause(st.ctx)
		}
	}
}
