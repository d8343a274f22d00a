package dev.synod.client;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import io.grpc.Status;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RegistrationTest {
    private final ScriptedHolds sidecar = new ScriptedHolds();

    RegistrationTest() throws IOException {}

    @AfterEach
    void stop() {
        sidecar.close();
    }

    @Test
    void closesItsSessionsOnlyWhenTheNextOneHasAnswered() throws Exception {
        sidecar.sessionNumber = 7;
        Registration registration = registered();
        sidecar.sessionNumber = 8;

        sidecar.cut();
        asked("first"); // this session may get the key too
        sidecar.cut();
        HoldRequest.Hold hold = asked("first");

        assertThat(hold.getRegistration().getContinues()).isTrue();
        assertThat(hold.getRegistration().getPreviousSessionsList()).contains(7L, 8L);
        assertThat(registration.isRegistered()).isFalse();
        assertThat(sidecar.closedSessions).hasValue(0);
        report(state(hold, 1).setStored(true));
        await().until(() -> sidecar.closedSessions.get() == 2);
        assertThat(registration.isRegistered()).isTrue();
    }

    @Test
    void asksWithTheLatestValueAlsoAfterARefusal() throws Exception {
        Registration registration = registered();
        var set = CompletableFuture.runAsync(() -> registration.set(Value.of("second")));
        assertThat(sidecar.next().getSet().getVersion()).isEqualTo(2);

        sidecar.cut();
        sidecar.end(asked("second").getId(), "PERMISSION_DENIED", Status.Code.PERMISSION_DENIED);
        report(state(asked("second"), 2));

        set.get(1, MINUTES);
        assertThat(registration.isRegistered()).isFalse();
    }

    @Test
    void setReportsARefusalAndThePreviousValueStays() throws Exception {
        Registration registration = registered();

        var set = CompletableFuture.runAsync(() -> registration.set(Value.of("second")));
        report(HoldResponse.Registered.newBuilder().setId(sidecar.next().getSet().getId()).setVersion(2)
                .setStored(true).setError(
                        HoldResponse.Ended.newBuilder().setReason("STATE_QUOTA")
                                .setCode("RESOURCE_EXHAUSTED")));

        assertThatThrownBy(() -> set.get(1, MINUTES)).hasCauseInstanceOf(CoordinationException.class);
        assertThat(registration.isRegistered()).isTrue();
    }

    @Test
    void closingTheClientEndsTheSessionWithoutWaitingForTheKey() throws Exception {
        Registration registration = registered();

        sidecar.client.close();

        assertThat(sidecar.closedSessions).hasValue(1);
        assertThat(sidecar.requests).isEmpty();
        assertThat(registration.isRegistered()).isFalse();
        assertThatThrownBy(() -> registration.set(Value.EMPTY)).hasMessageContaining("closed");
    }

    private CompletableFuture<Registration> register() {
        return CompletableFuture.supplyAsync(() -> sidecar.client.values().register("k", Value.of("first")));
    }

    private Registration registered() throws Exception {
        var registering = register();
        report(state(asked("first"), 1).setStored(true));
        return registering.get(1, MINUTES);
    }

    private HoldRequest.Hold asked(String value) throws InterruptedException {
        HoldRequest.Hold hold = sidecar.next().getHold();
        assertThat(hold.getValue().toStringUtf8()).isEqualTo(value);
        return hold;
    }

    private static HoldResponse.Registered.Builder state(HoldRequest.Hold hold, long version) {
        return HoldResponse.Registered.newBuilder().setId(hold.getId()).setVersion(version);
    }

    private void report(HoldResponse.Registered.Builder state) {
        sidecar.send(HoldResponse.newBuilder().setRegistered(state));
    }
}
