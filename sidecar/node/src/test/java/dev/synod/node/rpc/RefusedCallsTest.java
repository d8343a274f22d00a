package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.access.Caller;
import dev.synod.node.rpc.RefusedCalls.Count;
import io.grpc.Status.Code;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RefusedCallsTest {
    private final RefusedCalls refused = new RefusedCalls();

    @Test
    void aCallThatSucceedsOrThatItsClientGivesUpIsNotCounted() {
        List.of(Code.OK, Code.CANCELLED, Code.DEADLINE_EXCEEDED, Code.PERMISSION_DENIED)
                .forEach(code -> refused.ended(Caller.AGENT, code));
        assertThat(refused.counts()).containsExactly(new Count("agent:default", Code.PERMISSION_DENIED, 1));
    }

    @Test
    void furtherClientsAreCountedTogether() {
        for (int i = 0; i < RefusedCalls.CLIENTS_MAX + 7; i++) {
            refused.ended(Caller.container("c" + i), Code.UNAVAILABLE);
        }
        refused.ended(Caller.container("c0"), Code.UNAVAILABLE);
        assertThat(refused.counts()).hasSize(RefusedCalls.CLIENTS_MAX + 1).contains(
                new Count("other", Code.UNAVAILABLE, 7), new Count("container:c0", Code.UNAVAILABLE, 2));
    }
}
