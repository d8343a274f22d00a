package synod

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// stuckInterval is the time between two reports of the same work.
const stuckInterval = time.Minute

// The methods of this file that belong to a session need its mutex.

// dropAfterWork signals the work of a hold, and drops the hold when that has ended. No timer ends the wait for a block.
func (s *session) dropAfterWork(h *Hold) {
	h.signal(ErrReleased)
	h.unwanted = true
	if len(h.blocks) > 0 || h.kept {
		s.expectEnd(h)
	} else if left := s.client.ttl - time.Since(h.checked); !h.checked.IsZero() && left > 0 {
		time.AfterFunc(left, func() { s.locked(func() { s.drop(h) }) })
	} else {
		s.drop(h)
	}
}

// expectEnd notes that the work of a hold has got its signal. It has one TTL before it counts as stuck.
func (s *session) expectEnd(h *Hold) {
	if h.overdue == nil && h.handedOut && !h.isDropped() {
		h.overdue = time.AfterFunc(s.client.ttl, h.reportStuck)
	}
}

// reportStuck tells the log and the cluster about work that ignores its signal. It never frees a lock.
func (h *Hold) reportStuck() {
	s, c := h.session, h.session.client
	isStuck := false
	s.locked(func() {
		if h.isKey {
			s.drop(h) // a lost key excludes nobody, and must not look alive for ever
		}
		if isStuck = h.hasKnownWork() || h.kept && h.mayHaveWork(); isStuck && !isClosed(h.gone) {
			h.overdue.Reset(stuckInterval)
		}
	})
	if !isStuck {
		return
	}
	if isClosed(h.gone) {
		c.log().Warn("synod: work still runs after its hold has ended; let it return, or call Release", "name", h.name)
		return
	}
	c.log().Warn("synod: work still runs one TTL after its signal, and keeps its hold; let it return, call Release, close its candidate, or use force",
		"name", h.name, "force", h.forceCommand())
	s.reporting.Lock()
	defer s.reporting.Unlock()
	if token, err := c.token(); err == nil && !h.isDropped() {
		ctx, cancel := context.WithTimeout(withToken(s.idle, token), patience)
		defer cancel()
		request := &pb.ReportStuckWorkRequest{Namespace: c.namespace, SessionId: s.key, Fences: h.fences()}
		_, _ = pb.NewSessionServiceClient(s.conn).ReportStuckWork(ctx, request) // the log has the warning anyway
	}
}

func (h *Hold) forceCommand() string {
	var commands []string
	for _, fence := range h.fences() {
		command := "synodctl lock break " + fence.Name
		if h.isJob {
			command = "synodctl job stop " + fence.Name + " --force"
		} else if fence.Kind == pb.ClaimKind_CLAIM_KIND_ELECTION {
			command = "synodctl election resign " + fence.Name
		}
		commands = append(commands, command+" --namespace "+h.session.client.namespace)
	}
	return strings.Join(commands, "; ")
}

// fences returns the locks or the leadership of a hold that was handed out.
func (h *Hold) fences() (all []*pb.Fence) {
	tokens := h.grant.GetFencingTokens()
	if len(tokens) == 0 {
		tokens = map[string]int64{h.name: h.token}
	}
	for _, name := range slices.Sorted(maps.Keys(tokens)) {
		all = append(all, &pb.Fence{Kind: h.kind, Name: name, FencingToken: tokens[name]})
	}
	return all
}

// mayHaveWork reports whether work may run under a lock, a leadership, a run or a shard. It needs the mutex.
func (h *Hold) mayHaveWork() bool { return h.handedOut && !h.isDropped() && !h.isKey && !h.isPlace }

// hasKnownWork leaves out a leadership that the program has only checked, because Close does not wait for that
// work. It needs the mutex.
func (h *Hold) hasKnownWork() bool { return h.mayHaveWork() && (!h.ofCandidate || len(h.blocks) > 0) }

// keptTokens returns the tokens under which work may run.
func (s *session) keptTokens() (tokens []int64) {
	for _, h := range s.holds {
		if h.mayHaveWork() {
			for _, fence := range h.fences() {
				tokens = append(tokens, fence.FencingToken)
			}
		}
	}
	return tokens
}

// checkIdle lets the session be closed when its work has ended.
func (s *session) checkIdle() {
	if s.idle.Err() != nil || !s.closing && s.life.Err() == nil {
		return
	}
	if s.closing && !s.hasAny((*Hold).hasKnownWork) {
		s.setStopped()
	}
	if (s.closing || !s.hasRegistrations()) && !s.isInUse() && !s.awaitsOutcome() {
		s.setIdle()
	}
}

// awaitsOutcome reports whether closing the session could discard the outcome of a job, also that it has not started.
func (s *session) awaitsOutcome() bool {
	return s.life.Err() == nil && s.hasAny(func(h *Hold) bool { return h.isJob })
}

// isInUse reports whether the program still has any hold.
func (s *session) isInUse() bool {
	return s.hasAny(func(h *Hold) bool { return h.handedOut && !h.isDropped() })
}

func (s *session) hasRegistrations() bool {
	for _, q := range s.registrations {
		if !q.isClosed() {
			return true
		}
	}
	return false
}

func (s *session) hasAny(matches func(*Hold) bool) bool {
	for _, h := range s.holds {
		if matches(h) {
			return true
		}
	}
	return false
}
