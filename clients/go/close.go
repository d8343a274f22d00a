package synod

import (
	"context"
	"maps"
	"slices"
	"time"
)

// Close ends all calls, deletes bound keys, and cancels the contexts of all holds. It then waits, for at most one
// [TTL], until all blocks have returned and the holds of [Client.Lock] and [Client.Lead] are released. Before all
// that, runs of jobs get their [FinishWithin], and replicas leave as in [Group.Run]. The client still works during
// that time.
//
// Close frees no hold whose work still runs. The client renews it in the background, until the work or the process
// ends. A leadership on which the program relies outside a block stays until [Candidate.Close]; Close does not wait
// for that.
//
// In the goroutine of a block, Close returns at once, and the rest happens in the background.
func (c *Client) Close() error {
	waits := slices.DeleteFunc([]func(){c.finishRuns(), c.finishReplicas()}, func(wait func()) bool { return wait == nil })
	finish := func() []*session {
		for _, wait := range waits {
			wait()
		}
		return c.shutDown()
	}
	switch {
	case !isInBlock():
		c.awaitClose(finish())
	case len(waits) > 0:
		go finish()
	default:
		finish()
	}
	return nil
}

// ForceClose closes the client, and frees all its holds at once, even if their work still runs. That work gets its
// signal, but can overlap with the next holder. Use it at the end of a test. It may follow [Client.Close].
func (c *Client) ForceClose() error {
	c.endRuns(ErrClosed)
	sessions := c.shutDown()
	for _, s := range sessions {
		s.locked(func() {
			for _, h := range s.holds {
				s.drop(h)
			}
		})
	}
	c.awaitClose(sessions)
	return nil
}

// shutDown ends all calls, signals all work, and returns the sessions that are not closed yet.
func (c *Client) shutDown() []*session {
	defer c.conn.close()
	c.mu.Lock()
	defer c.mu.Unlock()
	for s := range c.sessions {
		s.locked(s.shutDown)
	}
	c.stop(ErrClosed)
	return slices.Collect(maps.Keys(c.sessions))
}

// shutDown drops all holds without work. The session is renewed until the others are dropped too. It needs the mutex.
func (s *session) shutDown() {
	s.closing = true
	for _, h := range s.holds {
		if h.ctx.Err() == nil && (h.exposed || time.Since(h.checked) < s.client.ttl) {
			h.kept = true
		}
	}
	s.signalAll(closed())
	for _, q := range s.registrations {
		q.drop()
	}
	for _, h := range s.holds {
		if h.ofCandidate {
			s.dropAfterWork(h)
		} else if !h.mayHaveWork() {
			s.drop(h)
		}
	}
}

// awaitClose waits until the sessions are closed. If one must stay, it waits until the rest of its holds is free.
func (c *Client) awaitClose(sessions []*session) {
	limit, cancel := context.WithTimeout(context.Background(), c.ttl)
	defer cancel()
	for _, s := range sessions {
		select {
		case <-s.stopped.Done():
		case <-limit.Done():
		}
		var holds []*Hold
		var stays bool
		if s.locked(func() { holds, stays = slices.Collect(maps.Values(s.holds)), s.isInUse() }); !stays {
			<-s.done
			continue
		}
		for _, h := range holds {
			if h.isDropped() && limit.Err() == nil {
				h.awaitConfirmation()
			}
		}
	}
}
