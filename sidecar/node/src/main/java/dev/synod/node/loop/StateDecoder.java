package dev.synod.node.loop;

import dev.synod.bytes.Bytes;
import dev.synod.state.Restore;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a state while its snapshot is still being verified. It holds back its errors until the end, because
 * only the digest shows whether the cause is a damaged file, a later release or a bug.
 */
final class StateDecoder implements Consumer<Bytes> {
    private final Restore restore = new Restore(StoreRegistry.ALL);
    private @Nullable RuntimeException failure;

    @Override
    public void accept(Bytes piece) {
        try {
            if (failure == null) {
                restore.accept(piece.array(), 0, piece.length());
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    /**
     * The state. Call it only after the digest of the snapshot was verified.
     *
     * @throws dev.synod.bytes.MalformedException if the pieces are no state that this release can read
     */
    StateMachine finish() {
        if (failure != null) {
            throw failure;
        }
        return restore.finish();
    }
}
