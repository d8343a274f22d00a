package dev.synod.node.front.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.node.access.Access;
import dev.synod.node.access.RuleLag;
import dev.synod.node.rpc.ApiSettings;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A session moves between two members that have different rules. */
@Timeout(120)
final class LaggingRulesTest {
    private final AtomicLong nanos = new AtomicLong();
    @TempDir private Path folder;

    private Path rules(String member, String prefix) throws Exception {
        return Files.writeString(folder.resolve(member), "container:app read,write,hold default/" + prefix);
    }

    private static Channel asApp(Channel channel) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer of-app");
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static Received<AttachSessionResponse> attach(Channel member, CreateSessionResponse session) {
        return attached(member, session).received();
    }

    private static AttachedSession attached(Channel member, CreateSessionResponse session) {
        var received = new Received<AttachSessionResponse>();
        var requests = SessionServiceGrpc.newStub(member).attachSession(received);
        requests.onNext(AttachSessionRequest.newBuilder().setAttach(AttachSessionRequest.Attach.newBuilder()
                .setSessionId(session.getSessionId()).setSecret(session.getSecret())).build());
        received.next();
        return new AttachedSession(session.getSessionId(), session, requests, received);
    }

    private static long acquire(Channel member, CreateSessionResponse session, String name) {
        return LockServiceGrpc.newBlockingStub(member).acquireLock(AcquireLockRequest.newBuilder()
                .setSessionId(session.getSessionId()).setName(name).setOwnerId("o").build())
                .getFencingToken();
    }

    private static List<Long> nextNotice(Received<AttachSessionResponse> stream) {
        AttachSessionResponse next = stream.next();
        while (!next.hasRevoked()) {
            next = stream.next();
        }
        return next.getRevoked().getTokensList();
    }

    @Test
    void aMemberWaitsOnceForRightsThatItHasNotTakenAway() throws Exception {
        Path clients = Files.createDirectory(folder.resolve("clients"));
        Files.writeString(clients.resolve("app"), "of-app");
        Access lagging = Access.of(null, clients, rules("b", "taken"), nanos::get);
        try (var served = new ServedCoordinator(
                ApiSettings.withAccess("c", "a", Access.of(null, clients, rules("a", ""))))) {
            NativeApi other =
                    served.another(ApiSettings.withAccess("c", "b", lagging), new AtomicBoolean(true));
            Channel a = asApp(served.channel);
            Channel b = asApp(served.connect(served.serve(other, 0).getPort()));
            CreateSessionResponse session = SessionServiceGrpc.newBlockingStub(a)
                    .createSession(CreateSessionRequest.newBuilder().setTtl(Durations.fromHours(1)).build());
            attach(a, session);
            long taken = acquire(a, session, "taken");
            long never = acquire(a, session, "never");
            acquire(a, session, "late");
            rules("b", "other");
            lagging.refresh();

            assertThat(nextNotice(attach(b, session))).containsExactly(taken);

            nanos.addAndGet(RuleLag.MAX.toNanos() - 1);
            attach(a, session);
            Received<AttachSessionResponse> stream = attach(b, session);
            assertThat(nextNotice(stream)).containsExactly(taken);

            rules("b", "late");
            lagging.refresh();
            nanos.incrementAndGet();
            List<Long> tokens = nextNotice(stream);
            while (tokens.equals(List.of(taken))) {
                tokens = nextNotice(stream);
            }
            assertThat(tokens).containsExactlyInAnyOrder(taken, never);
            assertThat(served.defects()).isEmpty();
        }
    }
}
