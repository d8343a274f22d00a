package dev.synod.node.front.grpc;

import dev.synod.api.ScopedNames;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.OperationResult;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.state.Compare;
import dev.synod.state.KeyRange;
import dev.synod.state.KeySelection;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Outcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Converts compares, operations and their results between the API and the state machine. */
final class Transactions {
    private final RequestFields fields;
    private final Namespace namespace;
    /** The keys that are compared, put or deleted, as the request has them. */
    private final List<String> keys = new ArrayList<>();

    Transactions(RequestFields fields, Namespace namespace) {
        this.fields = fields;
        this.namespace = namespace;
    }

    List<Compare> compares(List<dev.synod.coordination.v1.Compare> compares) {
        fields.atMost("compares", compares.size());
        List<Compare> all = new ArrayList<>();
        for (int i = 0; i < compares.size(); i++) {
            String field = "compares[" + i + "]";
            if (compares.get(i).hasPrefixUnchangedSince()) {
                all.addAll(unchanged(field, compares.get(i)));
            } else {
                all.add(compare(field, compares.get(i)));
            }
        }
        return all;
    }

    private List<Compare.Unchanged> unchanged(String field, dev.synod.coordination.v1.Compare compare) {
        KeyRange range = fields.prefix(namespace, field + ".key", compare.getKey());
        long since = fields.natural(field + ".prefix_unchanged_since", compare.getPrefixUnchangedSince());
        return KeySelection.of(range).parts().stream().map(part -> new Compare.Unchanged(part, since))
                .toList();
    }

    /**
     * Clients keep the reads and writes of a transaction by key. With two forms of one key, a read would miss
     * the write before it.
     */
    void refuseKeysInBothForms() {
        if (fields.scoped().isEmpty()) {
            return;
        }
        Set<String> given = new HashSet<>(keys);
        for (String key : keys) {
            if (ScopedNames.isScoped(key) && namespace.resolve(key).name().equals(namespace.name())
                    && given.contains(ScopedNames.local(key))) {
                fields.check(); // the message has only valid names
                fields.invalid("key",
                        "\"%s\" is also in the transaction as \"%s\"; use one form for each key"
                                .formatted(key, ScopedNames.local(key)));
                return;
            }
        }
    }

    private Compare compare(String field, dev.synod.coordination.v1.Compare compare) {
        String key = fields.name(namespace, field + ".key", compare.getKey());
        keys.add(compare.getKey());
        Compare.Relation relation = relation(field + ".relation", compare);
        return switch (compare.getGivenCase()) {
            case CREATE_REVISION -> number(field + ".create_revision", key,
                    Compare.Target.CREATE_REVISION, relation, compare.getCreateRevision());
            case MOD_REVISION -> number(field + ".mod_revision", key,
                    Compare.Target.MOD_REVISION, relation, compare.getModRevision());
            case VERSION -> number(field + ".version", key,
                    Compare.Target.VERSION, relation, compare.getVersion());
            case VALUE ->
                    new Compare.OfValue(key, relation, fields.value(field + ".value", compare.getValue()));
            case EXISTS -> new Compare.Exists(key, compare.getExists());
            case PREFIX_UNCHANGED_SINCE -> throw new IllegalArgumentException("not a compare of one key");
            case GIVEN_NOT_SET -> {
                fields.invalid(field, """
                        has nothing to compare with; set one of create_revision, mod_revision, version, \
                        value, exists and prefix_unchanged_since""");
                yield new Compare.Exists(key, true);
            }
        };
    }

    private Compare number(String field, String key, Compare.Target target, Compare.Relation relation,
            long number) {
        return new Compare.OfNumber(key, target, relation, fields.natural(field, number));
    }

    private Compare.Relation relation(String field, dev.synod.coordination.v1.Compare compare) {
        return switch (compare.getRelation()) {
            case RELATION_UNSPECIFIED, RELATION_EQUAL -> Compare.Relation.EQUAL;
            case RELATION_NOT_EQUAL -> Compare.Relation.NOT_EQUAL;
            case RELATION_LESS -> Compare.Relation.LESS;
            case RELATION_GREATER -> Compare.Relation.GREATER;
            case UNRECOGNIZED -> {
                fields.invalid(field, "is " + compare.getRelationValue() + "; allowed: 0 to 4");
                yield Compare.Relation.EQUAL;
            }
        };
    }

    /**
     * One list of operations of a transaction.
     *
     * @param requested for each operation of the client, one for each part of its {@link KeySelection}
     * @param namespaces for each operation of the client, the namespace in which it shows what it has read
     */
    record Branch(List<List<? extends Operation>> requested, List<Namespace> namespaces) {
        List<Operation> operations() {
            List<Operation> all = new ArrayList<>(requested.size());
            requested.forEach(all::addAll);
            return all;
        }

        /** One outcome for each operation of the client, from those of {@link #operations}. */
        List<Outcome> joined(List<Outcome> outcomes) {
            List<Outcome> joined = new ArrayList<>(requested.size());
            int next = 0;
            for (List<? extends Operation> parts : requested) {
                List<Outcome> own = outcomes.subList(next, next + parts.size());
                next += parts.size();
                joined.add(switch (parts.getFirst()) {
                    case Operation.Put put -> own.getFirst();
                    case Operation.Delete delete -> new Outcome.Deleted(deleted(own));
                    case Operation.Range read -> KeySelection
                            .join(own.stream().map(Outcome.Found.class::cast).toList(), read.limit());
                });
            }
            return joined;
        }
    }

    /** The number of keys that these operations have deleted. */
    static int deleted(List<Outcome> outcomes) {
        return outcomes.stream().mapToInt(each -> each instanceof Outcome.Deleted(int count) ? count : 0)
                .sum();
    }

    Branch branch(String field, List<dev.synod.coordination.v1.Operation> operations) {
        fields.atMost(field, operations.size());
        List<List<? extends Operation>> all = new ArrayList<>();
        List<Namespace> namespaces = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            all.add(operation(field + "[" + i + "]", operations.get(i)));
            namespaces.add(namespace.resolve(operations.get(i).getRead().getRange()));
        }
        return new Branch(all, namespaces);
    }

    private List<? extends Operation> operation(String field, dev.synod.coordination.v1.Operation operation) {
        return switch (operation.getOperationCase()) {
            case PUT -> List.of(put(field + ".put", operation.getPut()));
            case DELETE -> delete(field + ".delete.range", operation.getDelete().getRange());
            case READ -> read(field + ".read", operation.getRead());
            case OPERATION_NOT_SET -> {
                fields.invalid(field, "has no operation; set one of put, delete and read");
                yield List.of(new Operation.Range(KeyRange.ALL, 1, true));
            }
        };
    }

    private Operation put(String field, dev.synod.coordination.v1.Operation.Put put) {
        String key = fields.name(namespace, field + ".key", put.getKey());
        fields.refuseRecords(field + ".key", KeyRange.of(key));
        keys.add(put.getKey());
        Bytes value = fields.value(field + ".value", put.getValue());
        return new Operation.Put(key, value,
                fields.own(field + ".bound_session_id", put.getBoundSessionId()));
    }

    private List<Operation> delete(String field, dev.synod.coordination.v1.KeyRange range) {
        if (range.hasKey()) {
            keys.add(range.getKey());
        }
        return fields.deletions(namespace, field, range);
    }

    private List<Operation.Range> read(String field, dev.synod.coordination.v1.Operation.Read read) {
        KeyRange range = fields.range(namespace, field + ".range", read.getRange());
        int limit = (int) fields.natural(field + ".limit", read.getLimit());
        return KeySelection.of(range).reads(limit, read.getKeysOnly());
    }

    static OperationResult result(Namespace namespace, Outcome outcome, SessionKeyFilter keyFilter) {
        var result = OperationResult.newBuilder();
        switch (outcome) {
            case Outcome.Stored o -> result.setStored(OperationResult.Stored.getDefaultInstance());
            case Outcome.Deleted o -> result.setDeleted(
                    OperationResult.Deleted.newBuilder().setCount(o.count()));
            case Outcome.Found o -> {
                var found = OperationResult.Found.newBuilder().setCount(o.count()).setMore(o.more());
                for (KeyValue value : o.values()) {
                    found.addValues(Views.value(namespace, value, keyFilter));
                }
                result.setFound(found);
            }
        }
        return result.build();
    }
}
