package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.rpc.CallLimits;
import dev.synod.repository.Repository;
import dev.synod.state.Limits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class LimitsDocumentTest {
    private static final Map<String, Long> ROWS = Map.of(
            "name of a lock", (long) Limits.NAME_BYTES_MAX,
            "a value", (long) Limits.VALUE_BYTES_MAX,
            "a request", (long) Limits.REQUEST_BYTES_MAX,
            "identity", (long) Limits.TEXT_BYTES_MAX,
            "labels of a session", (long) Limits.LABELS_MAX,
            "TTL of a session", Limits.TTL_MILLIS_MAX / 1_000L,
            "holders of a semaphore", (long) Limits.HOLDERS_MAX,
            "compares of a transaction", (long) Limits.OPERATIONS_MAX,
            "answer of one read", (long) Limits.RANGE_BYTES_MAX,
            "the whole state", Limits.STATE_BYTES_MAX);

    @Test
    void thePageHasTheLimitsOfTheStateMachine() throws Exception {
        Path page = Repository.path("docs", "use", "limits.md");
        List<String> lines = Files.readAllLines(page);
        ROWS.forEach((what, bound) -> assertThat(lines)
                .filteredOn(line -> line.startsWith("| " + what)).singleElement().asString()
                .contains(String.format(Locale.ROOT, "%,d", bound)));
    }

    @Test
    void thePageHasTheLimitsOfEachSidecar() throws Exception {
        CallLimits limits = CallLimits.DEFAULT;
        String ofApplications = Files.readString(Repository.path("docs", "use", "limits.md"));
        String budgets = Files.readString(Repository.path("docs", "operate", "budgets.md"));
        List<String> lines = (ofApplications + budgets).lines().toList();
        Map.of(
                "sessions over one connection", count(limits.sessionsMax()),
                "watches of each kind over one", count(limits.watchesMax()),
                "calls that wait for locks", count(limits.waitsMax()),
                "calls over all connections", count(limits.callsMax()),
                "answers that clients have not read", mib(limits.answerBytesMax()),
                "how long a client reads nothing", limits.unreadMax().toSeconds() + " s",
                "[large requests]", mib(limits.turnBytesMax()),
                "other requests that have not arrived", mib(limits.requestBytesMax()),
                "how far a watch falls behind", mib(limits.backlogBytesMax()),
                "how far all watches together", mib(limits.backlogSumBytesMax()))
                .forEach((what, bound) -> assertThat(lines)
                        .filteredOn(line -> line.startsWith("| " + what)).singleElement().asString()
                        .contains(" " + bound));
    }

    private static String count(int bound) {
        return String.format(Locale.ROOT, "%,d", bound);
    }

    private static String mib(int bytes) {
        return (bytes >> 20) + " MiB";
    }
}
