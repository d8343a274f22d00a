package dev.synod.node.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.util.concurrent.DefaultEventExecutor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ProbeRequestsTest {
    private static final ProbeAnswer YES = ProbeAnswer.text(200, "yes");

    private final DefaultEventExecutor own = new DefaultEventExecutor();
    private final List<Runnable> member = new CopyOnWriteArrayList<>();
    private final ProbeRequests requests = new ProbeRequests(own, member::add);

    @AfterEach
    void end() {
        own.shutdownGracefully();
    }

    private CompletableFuture<ProbeAnswer> put() throws Exception {
        return own.submit(() -> requests.put(() -> CompletableFuture.completedFuture(YES))).get();
    }

    @Test
    void aSlowMemberGetsFewRequestsAndTheOthersWait() throws Exception {
        List<CompletableFuture<ProbeAnswer>> answers = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 100; i++) {
            answers.add(put());
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> member.size() == 16);

        for (int i = 0; i < 100; i++) {
            int next = i;
            await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(1))
                    .until(() -> member.size() > next);
            assertThat(member.size()).isLessThanOrEqualTo(next + 16);
            member.get(next).run();
        }

        assertThat(answers).allSatisfy(answer -> assertThat(answer.join()).isSameAs(YES));
    }

    @Test
    void aCancelledRequestNeverReachesTheMember() throws Exception {
        for (int i = 0; i < 16; i++) {
            put();
        }
        CompletableFuture<ProbeAnswer> givenUp = put();
        CompletableFuture<ProbeAnswer> last = put();
        await().atMost(Duration.ofMinutes(1)).until(() -> member.size() == 16);

        own.submit(() -> givenUp.cancel(false)).get();
        member.forEach(Runnable::run);
        await().atMost(Duration.ofMinutes(1)).until(() -> member.size() == 17);
        member.getLast().run();

        assertThat(last.join()).isSameAs(YES);
    }
}
