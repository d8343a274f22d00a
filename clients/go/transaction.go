package synod

import (
	"bytes"
	"cmp"
	"context"
	"fmt"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// Transaction has conditions, and the operations for both outcomes. Each list has at most 128 items.
type Transaction struct {
	When      []Compare
	Then      []Operation // runs if all conditions are true
	Otherwise []Operation // runs if one is false
}

// CommitResult is the result of a [Transaction].
type CommitResult struct {
	Succeeded bool     // whether all conditions were true
	Results   []Result // one for each operation that ran
	Revision  int64    // of the transaction if it changed anything, and else the one that it read
}

// Result is the result of an [Operation].
type Result struct {
	Entries []Entry // that a read has found
	Count   int     // the number of deleted keys, or of all keys in the range of a read
	More    bool    // whether Entries lacks some of them
}

// Compare is a condition of a [Transaction]. Its relation says how the stored side must compare to the given one:
// "==", "!=", "<" or ">". A key that does not exist has no value, and 0 as its revisions and version.
type Compare struct {
	message *pb.Compare
	err     error
}

var relations = map[string]pb.Relation{"==": pb.Relation_RELATION_EQUAL, "!=": pb.Relation_RELATION_NOT_EQUAL,
	"<": pb.Relation_RELATION_LESS, ">": pb.Relation_RELATION_GREATER}

// RevisionIs compares the revision that last changed a key.
func RevisionIs(key, relation string, revision int64) Compare {
	return compare(key, relation, &pb.Compare{Given: &pb.Compare_ModRevision{ModRevision: revision}})
}

// CreateRevisionIs compares the revision that created a key.
func CreateRevisionIs(key, relation string, revision int64) Compare {
	return compare(key, relation, &pb.Compare{Given: &pb.Compare_CreateRevision{CreateRevision: revision}})
}

// VersionIs compares the number of puts since a key was created.
func VersionIs(key, relation string, version int64) Compare {
	return compare(key, relation, &pb.Compare{Given: &pb.Compare_Version{Version: version}})
}

// ValueIs compares the value of a key, byte by byte. It is false if the key does not exist.
func ValueIs(key, relation string, data []byte) Compare {
	return compare(key, relation, &pb.Compare{Given: &pb.Compare_Value{Value: bytes.Clone(data)}})
}

// Exists requires that a key exists.
func Exists(key string) Compare {
	return Compare{message: &pb.Compare{Key: sendable(key), Given: &pb.Compare_Exists{Exists: true}}}
}

// Missing requires that a key does not exist.
func Missing(key string) Compare {
	return Compare{message: &pb.Compare{Key: sendable(key), Given: &pb.Compare_Exists{Exists: false}}}
}

// unchangedSince requires that no key with a prefix was put or deleted after a revision.
func unchangedSince(prefix string, revision int64) Compare {
	given := &pb.Compare_PrefixUnchangedSince{PrefixUnchangedSince: revision}
	return Compare{message: &pb.Compare{Key: sendable(prefix), Given: given}}
}

// check evaluates compares with a read, which is linearizable if its options are nil.
func (c *Client) check(ctx context.Context, compares []Compare, options *pb.ReadOptions) (*pb.CheckValuesResponse, error) {
	request := &pb.CheckValuesRequest{Namespace: c.namespace, Read: options}
	for _, each := range compares {
		request.Compares = append(request.Compares, each.message)
	}
	return read(ctx, c, c.values().CheckValues, request)
}

// atLeast returns the options of a read that needs no quorum.
func atLeast(revision int64) *pb.ReadOptions {
	return &pb.ReadOptions{Consistency: &pb.ReadOptions_AtLeastRevision{AtLeastRevision: revision}}
}

func compare(key, relation string, message *pb.Compare) Compare {
	known := false
	if message.Relation, known = relations[relation]; !known {
		return Compare{err: badInput("ARGUMENT_INVALID", fmt.Sprintf("the relation is %q; allowed: ==, !=, < and >", relation))}
	}
	message.Key = sendable(key)
	return Compare{message, checkSize(message.GetValue())}
}

// Operation is a step of a [Transaction]. It sees the changes of the steps before it.
type Operation struct {
	message *pb.Operation
	err     error
}

// OpPut sets a value.
func OpPut(key string, data []byte) Operation {
	put := &pb.Operation_Put{Key: sendable(key), Value: bytes.Clone(data)}
	return Operation{&pb.Operation{Operation: &pb.Operation_Put_{Put: put}}, checkSize(data)}
}

// OpPutBound sets a value that is deleted when the session of a hold ends.
func OpPutBound(key string, data []byte, to Grant) Operation {
	h := holdOf(to)
	if h == nil {
		return Operation{err: invalid("OpPutBound got no hold; check the error of the call that returned it, or use OpPut")}
	}
	op := OpPut(key, data)
	op.message.GetPut().BoundSessionId = h.session.key
	op.err = cmp.Or(op.err, to.EnsureHeld())
	return op
}

// OpDelete deletes a key.
func OpDelete(key string) Operation { return deletion(single(key)) }

// OpDeletePrefix deletes all keys with a prefix.
func OpDeletePrefix(prefix string) Operation { return deletion(under(prefix)) }

// OpGet reads a key.
func OpGet(key string) Operation { return reading(single(key), 0) }

// OpList reads at most limit keys with a prefix, or with 0 as many as fit. All reads of a transaction return about
// 1 MiB together.
func OpList(prefix string, limit int) Operation { return reading(under(prefix), limit) }

func single(key string) *pb.KeyRange {
	return &pb.KeyRange{Range: &pb.KeyRange_Key{Key: sendable(key)}}
}

func deletion(keys *pb.KeyRange) Operation {
	return Operation{message: &pb.Operation{Operation: &pb.Operation_Delete_{Delete: &pb.Operation_Delete{Range: keys}}}}
}

func reading(keys *pb.KeyRange, limit int) Operation {
	read := &pb.Operation_Read{Range: keys, Limit: narrowed(limit)}
	return Operation{message: &pb.Operation{Operation: &pb.Operation_Read_{Read: read}}}
}

// Commit runs a transaction at one revision. A false [Compare] is no error. If the token of a [WhileHeld] is stale,
// nothing runs, and the error is [ErrLockLost].
func (c *Client) Commit(ctx context.Context, t Transaction, conditions ...Condition) (CommitResult, error) {
	ctx, only := c.onlyFences(ctx, conditions)
	if isEmptyList(t.When) || t.When == nil && len(t.Otherwise) > 0 {
		only.refuse(invalid("When is empty, so Then would always run; add a Compare, or leave When and Otherwise out"))
	}
	return c.commit(ctx, t, only)
}

func (c *Client) commit(ctx context.Context, t Transaction, only conditions) (CommitResult, error) {
	request := &pb.CommitRequest{Namespace: c.namespace, Fences: only.fences}
	for _, each := range t.When {
		if only.refuse(each.err); each.message == nil {
			only.refuse(invalid("When has a zero Compare; make each one with a function such as RevisionIs"))
		}
		request.Compares = append(request.Compares, each.message)
	}
	messages := func(operations []Operation) (all []*pb.Operation) {
		for _, each := range operations {
			if only.refuse(each.err); each.message == nil {
				only.refuse(invalid("the transaction has a zero Operation; make each one with a function such as OpPut"))
			}
			all = append(all, each.message)
		}
		return all
	}
	if request.Success, request.Failure = messages(t.Then), messages(t.Otherwise); only.err != nil {
		return CommitResult{}, only.err
	}
	response, err := write(ctx, c, c.values().Commit, request)
	result := CommitResult{Succeeded: response.GetSucceeded(), Revision: response.GetRevision()}
	for _, each := range response.GetResults() {
		found := each.GetFound()
		count := found.GetCount() + each.GetDeleted().GetCount()
		result.Results = append(result.Results, Result{entriesOf(found.GetValues()), int(count), found.GetMore()})
	}
	return result, err
}
