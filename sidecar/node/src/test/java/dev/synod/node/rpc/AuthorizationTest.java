package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.coordination.v1.BreakLockRequest;
import dev.synod.coordination.v1.DeleteJobRequest;
import dev.synod.coordination.v1.JobServiceGrpc;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.ReleaseLockRequest;
import dev.synod.node.access.Access;
import dev.synod.node.access.AuditLines;
import dev.synod.node.access.Caller;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuthorizationTest {
    private final AuditLines lines = new AuditLines();

    private Authorization to(MethodDescriptor<?, ?> method) {
        return new Authorization(Caller.AGENT, Methods.of(method).check(Access.toAll(null)),
                lines.log(new EmbeddedChannel().eventLoop()),
                new RefusedCalls());
    }

    /** Also without rules, because only the handler notices that the call uses the number of a session. */
    @Test
    void aCallForTheSessionOfAnotherClientIsLoggedOnce() {
        Authorization release = to(LockServiceGrpc.getReleaseLockMethod());

        assertThat(release.denial(ReleaseLockRequest.getDefaultInstance())).isNull();
        release.ended(Status.PERMISSION_DENIED);
        release.ended(Status.CANCELLED);

        assertThat(lines.all()).containsExactly("WARN refused client=agent:default"
                + " method=LockService/ReleaseLock names= outcome=PERMISSION_DENIED");
    }

    @Test
    void anAuditServesACallWithoutTheRightAndLogsIt(@TempDir Path folder) throws Exception {
        Access access = Access.of(null, null, Files.writeString(folder.resolve("rules"), "mode names audit"));
        Caller caller = new Callers(access).of(ServedApi.Trust.TOKEN, new Metadata(), Caller.UNKNOWN);
        var broken = new Authorization(caller, Methods.of(LockServiceGrpc.getBreakLockMethod()).check(access),
                lines.log(new EmbeddedChannel().eventLoop()),
                new RefusedCalls());

        assertThat(broken.denial(BreakLockRequest.newBuilder().setName("a").build())).isNull();
        broken.ended(Status.OK);

        assertThat(lines.all()).containsExactly("""
                WARN would be refused client=unknown method=LockService/BreakLock names=default/a \
                outcome=PERMISSION_DENIED""",
                "INFO done client=unknown method=LockService/BreakLock names=default/a outcome=OK");
    }

    @Test
    void aCallThatTakesFromOthersIsLoggedWithItsOutcomeAndOthersAreNot() {
        Authorization broken = to(LockServiceGrpc.getBreakLockMethod());
        Authorization release = to(LockServiceGrpc.getReleaseLockMethod());

        assertThat(broken.denial(BreakLockRequest.newBuilder().setName("a").build())).isNull();
        assertThat(release.denial(ReleaseLockRequest.getDefaultInstance())).isNull();
        broken.ended(Status.OK);
        release.ended(Status.OK);

        assertThat(lines.all()).containsExactly("INFO done client=agent:default"
                + " method=LockService/BreakLock names=default/a outcome=OK");
    }

    @Test
    void theDeletionOfAJobIsLogged() {
        Authorization deletion = to(JobServiceGrpc.getDeleteJobMethod());

        assertThat(deletion.denial(DeleteJobRequest.newBuilder().setName("a").build())).isNull();
        deletion.ended(Status.OK);

        assertThat(lines.all()).containsExactly(
                "INFO done client=agent:default method=JobService/DeleteJob names=default/a outcome=OK");
    }
}
