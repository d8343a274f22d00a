package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.bytes.Bytes;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeRequest;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.CreateMode;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Paths;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes to a ZooKeeper server, many operations in one transaction. */
final class ServerChanges {
    private static final int PIECE_BYTES = 512 << 10;
    private static final int PIECE_OPERATIONS = 1_000;
    /** What an operation with the usual access control list needs beside its path and its data, about. */
    private static final int OVERHEAD_BYTES = 80;
    /** Transactions that are sent before the first answer is awaited. */
    private static final int WINDOW = 16;
    /** Exists only within a transaction, so nobody sees it. */
    private static final String COUNTED = "synodctl-export";

    private final TreeClient client;
    private final Consumer<String> progress;
    private final List<TreeOperation> piece = new ArrayList<>();
    private int pieceBytes;
    private int count;
    private boolean supportsTtl = true;

    /** @param progress receives a line for each piece that was written */
    ServerChanges(TreeClient client, Consumer<String> progress) {
        this.client = client;
        this.progress = progress;
    }

    /** Number of operations so far. */
    int count() {
        return count;
    }

    /** Adds an operation, which may be sent later. */
    void add(TreeOperation operation) {
        TreeOperation next = supportsTtl ? operation : withoutTtl(operation);
        int bytes = bytes(next);
        if (pieceBytes + bytes > PIECE_BYTES || piece.size() == PIECE_OPERATIONS
                || !piece.isEmpty() && isAlone(piece.getFirst()) != isAlone(next)) {
            flush();
        }
        piece.add(next);
        pieceBytes += bytes;
        count++;
    }

    /** ZooKeeper does not allow this operation in a transaction. */
    private static boolean isAlone(TreeOperation operation) {
        return operation instanceof TreeOperation.SetAcl;
    }

    private static int bytes(TreeOperation operation) {
        int bytes = utf8(operation.path()) + OVERHEAD_BYTES;
        return switch (operation) {
            case TreeOperation.Create o -> bytes + length(o.data()) + OVERHEAD_BYTES * o.acl().size();
            case TreeOperation.SetData o -> bytes + length(o.data());
            default -> bytes;
        };
    }

    private static int utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static int length(@Nullable Bytes data) {
        return data == null ? 0 : data.length();
    }

    /** Sends what was added, and waits until it is stored. */
    void flush() {
        if (piece.isEmpty()) {
            return;
        }
        if (isAlone(piece.getFirst())) {
            write(piece.stream().map(List::of).toList());
        } else {
            write(List.of(List.copyOf(piece)));
        }
        progress.accept(count == 1 ? "1 change written" : count + " changes written");
        piece.clear();
        pieceBytes = 0;
    }

    private void write(List<List<TreeOperation>> transactions) {
        List<TreeClient.Answer> answers = client.askAll(transactions.stream().map(TreeRequest.Change::new)
                .toList());
        for (int i = 0; i < answers.size(); i++) {
            TreeClient.Answer answer = answers.get(i);
            List<TreeOperation> operations = transactions.get(i);
            if (answer.error() != ErrorCode.OK) {
                failed(operations, 0, answer.error());
            } else if (answer.content() instanceof TreeAnswer.Changed changed
                    && changed.outcome() instanceof TreeOutcome.Failed failed) {
                failed(operations, failed.operation(), failed.error());
            }
        }
    }

    private void failed(List<TreeOperation> operations, int which, ErrorCode error) {
        TreeOperation operation = operations.get(which);
        if (error != ErrorCode.UNIMPLEMENTED || !hasTtl(operation)) {
            throw refused(operation.path(), error);
        }
        supportsTtl = false;
        progress.accept("""
                nodes with a time to live become ordinary nodes, because the ZooKeeper server has \
                zookeeper.extendedTypesEnabled=false""");
        write(List.of(operations.stream().map(ServerChanges::withoutTtl).toList()));
    }

    private static boolean hasTtl(TreeOperation operation) {
        return operation instanceof TreeOperation.Create create && create.ttlMillis() > 0;
    }

    private static TreeOperation withoutTtl(TreeOperation operation) {
        return operation instanceof TreeOperation.Create create && hasTtl(create)
                ? new TreeOperation.Create(create.path(), create.data(), create.acl(),
                        CreateMode.PERSISTENT.ordinal(), -1)
                : operation;
    }

    private static CommandException refused(String path, ErrorCode error) {
        return switch (error) {
            case NODE_EXISTS, NO_NODE, NOT_EMPTY, BAD_VERSION, NO_CHILDREN_FOR_EPHEMERALS ->
                    new CommandException(ExitStatus.NO, """
                            the node %s on the ZooKeeper server is in use by applications (%s): stop them, \
                            and run the command again"""
                            .formatted(path, error));
            case SYSTEM_ERROR -> new CommandException(ExitStatus.UNAVAILABLE,
                    "the ZooKeeper server cannot store %s; its log says why".formatted(path));
            default -> TreeOptions.refused(path, error);
        };
    }

    /**
     * Raises the counter from which the sequential children of a node get their numbers. It counts the
     * children that were ever created, so this creates some and deletes them in the same transaction.
     */
    void raise(String parent, int more) {
        if (more <= 0) {
            return;
        }
        String path = Paths.join(parent, COUNTED);
        TreeOperation create =
                new TreeOperation.Create(path, null, Acls.OPEN, CreateMode.PERSISTENT.ordinal(), -1);
        TreeOperation delete = new TreeOperation.Delete(path, TreeOperation.ANY_VERSION);
        int pairsMax = Math.min(PIECE_OPERATIONS, PIECE_BYTES / (bytes(create) + bytes(delete)));
        int done = 0;
        while (done < more) {
            List<List<TreeOperation>> transactions = new ArrayList<>();
            while (done < more && transactions.size() < WINDOW) {
                List<TreeOperation> pairs = new ArrayList<>();
                for (int i = 0; i < pairsMax && done < more; i++) {
                    pairs.add(create);
                    pairs.add(delete);
                    done++;
                }
                transactions.add(pairs);
            }
            write(transactions);
            progress.accept(
                    "the next number below %s was raised %s of %s times".formatted(parent, done, more));
        }
        count++;
    }
}
