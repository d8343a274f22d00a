package dev.synod.client;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.JobOutcome;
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
    void closesItsSessionsOnlyWhenTheNextOneHasTheKey() throws Exception {
        sidecar.sessionNumber = 7;
        Registration registration = registered();
        sidecar.boundSession = 7;
        sidecar.sessionNumber = 8;

        sidecar.cut();
        asked("first"); // this put may take effect too
        sidecar.boundSession = 8;
        sidecar.cut();
        long id = asked("first");

        assertThat(registration.isRegistered()).isFalse();
        assertThat(sidecar.closedSessions).hasValue(0);
        grant(id);
        await().until(() -> sidecar.closedSessions.get() == 2);
        assertThat(registration.isRegistered()).isTrue();
    }

    @Test
    void leavesTheKeyToAProcessThatHasBoundItDuringAnOutage() throws Exception {
        Registration registration = registered();
        sidecar.boundSession = 99;

        sidecar.cut();
        await().until(() -> sidecar.closedSessions.get() == 1);
        registration.set(Value.of("second"));

        assertThat(sidecar.requests).isEmpty();
        assertThat(registration.isRegistered()).isFalse();
        sidecar.boundSession = 0;
        asked("second");
    }

    @Test
    void setLeavesTheKeyToAnotherProcessBeforeTheNoticeOfThatHasArrived() throws Exception {
        Registration registration = registered();
        sidecar.boundSession = 99;

        registration.set(Value.of("second"));

        assertThat(registration.isRegistered()).isFalse();
        sidecar.confirm(1, JobOutcome.JOB_OUTCOME_UNSPECIFIED);
        sidecar.boundSession = 0;
        asked("second");
    }

    @Test
    void bindsAgainWithoutTheRightToRead() throws Exception {
        registered();
        sidecar.refusesReads = true;

        sidecar.cut();

        asked("first");
    }

    @Test
    void storesANewValueBeforeItDropsTheOldOne() throws Exception {
        Registration registration = registered();

        var set = CompletableFuture.runAsync(() -> registration.set(Value.of("second")));
        long id = asked("second");
        assertThat(registration.isRegistered()).isTrue();
        grant(id);

        set.get(1, MINUTES);
        sidecar.confirm(1, JobOutcome.JOB_OUTCOME_UNSPECIFIED);
        assertThat(registration.isRegistered()).isTrue();
    }

    @Test
    void keepsTryingAValueThatWasRefused() throws Exception {
        Registration registration = registered();

        var set = CompletableFuture.runAsync(() -> registration.set(Value.of("second")));
        sidecar.end(asked("second"), "STATE_QUOTA", Status.Code.RESOURCE_EXHAUSTED);

        assertThatThrownBy(() -> set.get(1, MINUTES)).hasCauseInstanceOf(CoordinationException.class);
        assertThat(registration.isRegistered()).isTrue();
        asked("second");
    }

    @Test
    void bindsAgainIfTheKeyIsDeletedBeforeItsGrant() throws Exception {
        var registering = register();

        sidecar.end(asked("first"), "DELETED", Status.Code.FAILED_PRECONDITION);

        grant(asked("first"));
        await().until(registering.get(1, MINUTES)::isRegistered);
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
        grant(asked("first"));
        return registering.get(1, MINUTES);
    }

    private long asked(String value) throws InterruptedException {
        HoldRequest.Hold hold = sidecar.next().getHold();
        assertThat(hold.getValue().toStringUtf8()).isEqualTo(value);
        return hold.getId();
    }

    private void grant(long id) {
        sidecar.grant(HoldResponse.Granted.newBuilder().setId(id));
    }
}
