package dev.synod.node.front.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The pages of {@code PruneJobs}. */
final class IdleJobsTest {
    private static final String OLD = "synod-job 1\n@daily\tUTC\t3600\t1\tweb\t86400\t172800";

    private final StateMachine state = new StateMachine(new UUID(1, 2), StoreRegistry.ALL);
    private final StoredJobs jobs = new StoredJobs(state);

    private void apply(Command command) {
        state.apply(state.appliedIndex() + 1, CommandCodec.encode(command));
    }

    private void put(String key, String text) {
        apply(Command.Commit.of(Request.NONE, new Operation.Put(key, Bytes.of(text.getBytes(UTF_8)), 0)));
    }

    private IdleJobs find(String after) {
        return IdleJobs.find(jobs, jobs.keyPrefixes(""), after, 60, "", false);
    }

    @Test
    void aRecordThatHasChangedSinceItWasJudgedStays() {
        put("a/_synod-job/gone", OLD);
        put("b/_synod-job/back", OLD);
        List<KeyValue> judged = find("").values();
        assertThat(judged).hasSize(2);

        put("b/_synod-job/back", OLD.replace("172800", "99999999999"));
        apply(StoredJobs.replacement(judged, null));
        apply(StoredJobs.replacement(find("").values(), null));

        assertThat(jobs.values(KeyRange.ALL, 9)).map(KeyValue::key).containsExactly("b/_synod-job/back");
    }

    @Test
    void namespacesWithoutJobsEndAPageButNotTheList() {
        for (int i = 0; i < 150; i++) {
            put("pr-%s/value".formatted(i), "");
        }
        put("shop/_synod-job/gone", OLD);

        Page second = Objects.requireNonNull(Page.parse(find("").response().getNextPageToken(), ""));

        assertThat(find(second.after()).values()).hasSize(1);
        assertThat(find(second.after()).response().getNextPageToken()).isEmpty();
    }
}
