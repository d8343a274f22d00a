package synod

import (
	"cmp"
	"context"
	"strings"

	"google.golang.org/grpc/codes"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// Fence is a fencing token with the name of its lock or election.
type Fence struct {
	Name     string
	Token    int64
	Election bool
}

// A Condition must be true when a write is executed. Otherwise nothing is changed. A condition that is nil, or is
// made of a nil or zero value, is an error of the call. So is a list of conditions that is empty but not nil.
type Condition func(*conditions)

type conditions struct {
	namespace string // of the client that writes
	revision  *int64
	fences    []*pb.Fence
	holds     []*Hold // those of the fences that belong to this process
	err       error
}

// fence adds a fence of a hold, whose client may have another namespace.
func (c *conditions) fence(h *Hold, f Fence) {
	if own := h.session.client.namespace; own != c.namespace && !strings.HasPrefix(f.Name, "@") {
		f.Name = "@" + own + "/" + f.Name
	}
	WhileValid(f)(c)
}

func (c *conditions) refuse(why error) { c.err = cmp.Or(c.err, why) }

func refused(why error) Condition { return func(c *conditions) { c.refuse(why) } }

// IfRevision requires that the key has this revision; 0 means that it does not exist. Otherwise the error is
// [ErrRevisionMismatch]. It is only for [Client.Put] and [Client.Delete].
func IfRevision(revision int64) Condition {
	return func(c *conditions) {
		if c.revision != nil && *c.revision != revision {
			c.refuse(invalid("the call has IfRevision(%d) and IfRevision(%d); pass only one", *c.revision, revision))
		}
		c.revision = &revision
	}
}

// WhileHeld requires that the fencing token of a hold is valid. Otherwise the error is [ErrLockLost].
func WhileHeld(h *Hold) Condition {
	if holdOf(h) == nil {
		return refused(invalid("WhileHeld got no hold; check the error of the call that returned it, and use WhileLeader for a candidate"))
	}
	return func(c *conditions) {
		c.holds = append(c.holds, h)
		c.fence(h, h.Fence())
	}
}

// WhileAllHeld is like [WhileHeld], for all locks of a set.
func WhileAllHeld(s *LockSet) Condition {
	if holdOf(s) == nil || len(s.Tokens()) == 0 {
		return refused(invalid("WhileAllHeld got no locks; pass the set of LockAll or WithLocks, and check their error"))
	}
	return func(c *conditions) {
		c.holds = append(c.holds, s.own())
		for name, token := range s.Tokens() {
			c.fence(s.own(), Fence{Name: name, Token: token})
		}
	}
}

// WhileLeader is like [WhileHeld], for the leadership that a candidate has when the call begins. If it has none,
// nothing is sent, and the error is [ErrNotLeader], with the reason NOT_LEADER.
func WhileLeader(k *Candidate) Condition {
	if k == nil || k.client == nil {
		return refused(invalid("WhileLeader got no candidate; pass the result of Client.Candidate"))
	}
	return func(c *conditions) {
		h, err := k.current((*Hold).Held)
		if err != nil {
			c.refuse(&Error{Code: codes.FailedPrecondition, Reason: "NOT_LEADER", cause: err,
				Message: "this candidate does not lead " + k.name + ", so nothing was written; wait until it is elected"})
			return
		}
		WhileHeld(h)(c)
	}
}

// WhileValid is like [WhileHeld], for a token that any client may hold.
func WhileValid(f Fence) Condition {
	if f.Name == "" || f.Token == 0 {
		return refused(invalid("WhileValid got the name %q and the token %d; set both, as Hold.Fence does", f.Name, f.Token))
	}
	fence := &pb.Fence{Kind: pb.ClaimKind_CLAIM_KIND_LOCK, Name: sendable(f.Name), FencingToken: f.Token}
	if f.Election {
		fence.Kind = pb.ClaimKind_CLAIM_KIND_ELECTION
	}
	return func(c *conditions) { c.fences = append(c.fences, fence) }
}

// isEmptyList is true for a list that the program has made and not filled. A call without the argument has nil.
func isEmptyList[T any](list []T) bool { return list != nil && len(list) == 0 }

// gather evaluates the conditions of a call, once for all its attempts. The writes of the returned context belong
// to the holds that fence them.
func (c *Client) gather(ctx context.Context, all []Condition) (context.Context, conditions) {
	gathered := conditions{namespace: c.namespace}
	if isEmptyList(all) {
		gathered.refuse(invalid("the list of conditions is empty, so nothing guards the write; pass nil if that is intended"))
	}
	gathered.refuse(applyOptions(all, &gathered, "a condition"))
	return withWritesOf(ctx, gathered.holds...), gathered
}

// onlyFences is like gather, and refuses a condition that the call would ignore.
func (c *Client) onlyFences(ctx context.Context, all []Condition) (context.Context, conditions) {
	ctx, only := c.gather(ctx, all)
	if only.revision != nil {
		only.refuse(invalid("IfRevision is only for Put and Delete; in a transaction, use RevisionIs"))
	}
	return ctx, only
}
