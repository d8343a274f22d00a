package dev.synod.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

final class OutageTest {
    private static final LinkFailure CERTIFICATE = LinkFailure.of(
            Status.UNAVAILABLE.withCause(new SSLHandshakeException("unknown_ca")).asRuntimeException());

    private final List<String> warnings = new ArrayList<>();
    private final Outage outage = new Outage(warnings::add);

    private void round(boolean lasts, LinkFailure failure) {
        outage.failed("orders-0:7401", failure);
        outage.roundFailed(lasts);
    }

    @Test
    void eachNewReasonIsLoggedOnceAndReplacesThePreviousOne() {
        round(true, LinkFailure.NO_ADDRESS);
        round(true, LinkFailure.NO_ADDRESS);
        round(true, CERTIFICATE);
        round(true, CERTIFICATE);

        assertThat(warnings).hasSize(2);
        assertThat(warnings.getFirst()).contains("orders-0:7401: the name has no address");
        assertThat(warnings.getLast()).contains("certificate", "unknown_ca").doesNotContain("no address");
        assertThat(outage.error()).hasMessageContaining(warnings.getLast());
    }

    @Test
    void aShortOutageIsCountedAndNotLogged() {
        round(false, LinkFailure.NOT_READY);

        assertThat(outage.end()).isFalse();
        assertThat(warnings).isEmpty();
        assertThat(outage.count(LinkFailure.Reason.NOT_READY)).isEqualTo(1);
    }
}
