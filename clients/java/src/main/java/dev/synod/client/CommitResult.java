package dev.synod.client;

import dev.synod.coordination.v1.CommitResponse;
import dev.synod.coordination.v1.OperationResult;
import java.util.List;

/**
 * The result of a transaction.
 *
 * @param succeeded whether all conditions were true
 * @param results one result for each operation that was run
 * @param revision the revision of the transaction if it changed anything, otherwise the revision that it read
 */
public record CommitResult(boolean succeeded, List<Result> results, long revision) {
    /**
     * The result of one operation.
     *
     * @param values the keys and values that a read found, ordered by key; empty for other operations
     * @param count the number of deleted keys, or of all keys in the range that was read, including those
     *     left out
     * @param more whether a read left out keys
     */
    public record Result(List<KeyValue> values, int count, boolean more) {
        static Result of(OperationResult proto, OwnSessions own) {
            return switch (proto.getResultCase()) {
                case FOUND -> new Result(
                        proto.getFound().getValuesList().stream().map(each -> KeyValue.of(each, own))
                                .toList(),
                        proto.getFound().getCount(), proto.getFound().getMore());
                case DELETED -> new Result(List.of(), proto.getDeleted().getCount(), false);
                default -> new Result(List.of(), 0, false);
            };
        }
    }

    static CommitResult of(CommitResponse proto, OwnSessions own) {
        return new CommitResult(proto.getSucceeded(),
                proto.getResultsList().stream().map(each -> Result.of(each, own)).toList(),
                proto.getRevision());
    }
}
