package dev.synod.node.front.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.DeleteRangeRequest;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc.ValueServiceBlockingStub;
import dev.synod.node.Form;
import dev.synod.node.access.Access;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.state.Command;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares random writes of a team with a model: a write that is accepted changes exactly the ordinary keys
 * that it names, and one that is refused changes nothing. No write changes a record, or a key without a
 * right.
 */
final class RandomWritesTest {
    private static final List<String> NAMESPACES = List.of("default", "shop", "billing");
    private static final List<String> KEYS = List.of("A", "_synod-a", "_synod-group/g/plan",
            "_synod-group/g/replica-1-1", "_synod-home", "_synod-job/", "_synod-job/report", "_synod-stuck/7",
            "_synod-z", "common/a", "common/b", "z");
    private static final List<String> RECORDS = List.of("_synod-group/", "_synod-job/", "_synod-stuck/");

    /** A call, and the keys with their namespace that it names. */
    private record Write(Runnable call, Predicate<String> names, boolean isOfOneKey, String text) {}

    private final Random random = new Random();

    private static boolean isRecord(String stored) {
        return RECORDS.stream().anyMatch(prefix -> stored.startsWith(prefix, stored.indexOf('/') + 1));
    }

    private static boolean isAllowed(String stored) {
        return stored.startsWith("default/") || stored.startsWith("shop/common/");
    }

    private static Stream<String> allKeys() {
        return NAMESPACES.stream().flatMap(namespace -> KEYS.stream().map(key -> namespace + "/" + key));
    }

    private <T> T any(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    private String partOfKey() {
        String key = any(KEYS);
        return key.substring(0, random.nextInt(key.length() + 1));
    }

    private Write anyWrite(ValueServiceBlockingStub values) {
        String namespace = any(NAMESPACES);
        String scope = random.nextBoolean() ? "@" + namespace + "/" : "";
        String own = scope.isEmpty() ? namespace : any(NAMESPACES);
        String key = any(KEYS);
        String from = partOfKey();
        String end = any(KEYS);
        KeyRange.Builder range = KeyRange.newBuilder();
        Predicate<String> local = switch (random.nextInt(3)) {
            case 0 -> {
                range.setKey(scope + key);
                yield key::equals;
            }
            case 1 -> {
                range.setPrefix(scope + from);
                yield it -> it.startsWith(from);
            }
            default -> {
                range.getBoundsBuilder().setFrom(scope + from).setEnd(scope + end);
                yield it -> from.compareTo(it) <= 0 && it.compareTo(end) < 0;
            }
        };
        var commit = CommitRequest.newBuilder().setNamespace(own);
        commit.addComparesBuilder().setKey("@default/missing").setExists(random.nextBoolean());
        var operation =
                commit.getCompares(0).getExists() ? commit.addFailureBuilder() : commit.addSuccessBuilder();
        int kind = random.nextInt(range.hasKey() ? 5 : 2);
        Runnable call = switch (kind) {
            case 0 -> () -> values
                    .deleteRange(DeleteRangeRequest.newBuilder().setNamespace(own).setRange(range).build());
            case 1 -> () -> {
                operation.getDeleteBuilder().setRange(range);
                values.commit(commit.build());
            };
            case 2 -> () -> {
                operation.getPutBuilder().setKey(scope + key);
                values.commit(commit.build());
            };
            case 3 -> () -> values
                    .putValue(PutValueRequest.newBuilder().setNamespace(own).setKey(scope + key).build());
            default -> () -> values.deleteValue(
                    DeleteValueRequest.newBuilder().setNamespace(own).setKey(scope + key).build());
        };
        return new Write(call,
                it -> it.startsWith(namespace + "/") && local.test(it.substring(namespace.length() + 1)),
                range.hasKey(), "kind %s in %s: %s".formatted(kind, own, range));
    }

    private static Map<String, Long> revisions(ServedCoordinator served) {
        return served.coordinator.look(state -> state.firstValues(dev.synod.state.KeyRange.ALL, 100, 0))
                .stream().collect(Collectors.toMap(KeyValue::key, KeyValue::modRevision));
    }

    @ParameterizedTest
    @CsvSource({"MEMBER, 1", "MEMBER, 2", "AGENT, 3", "AGENT, 4"})
    void aWriteChangesExactlyTheOrdinaryKeysThatItNames(Form form, long seed, @TempDir Path folder)
            throws Exception {
        random.setSeed(seed);
        Path clients = Files.createDirectory(folder.resolve("clients"));
        Files.writeString(clients.resolve("app"), "of-app");
        Path rules = Files.writeString(folder.resolve("rules"), Stream.of("container:app", "agent:default")
                .map("%1$s * default/\n%1$s * shop/common/\n"::formatted).collect(Collectors.joining()));
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer of-app");
        var fill = Command.Commit.of(Request.NONE,
                allKeys().map(key -> new Operation.Put(key, Bytes.EMPTY)).toArray(Operation[]::new));
        try (var served = new ServedCoordinator(form,
                ApiSettings.withAccess("c", "m", Access.of(null, clients, rules)))) {
            var values = served.values().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
            for (int step = 0; step < 400; step++) {
                served.coordinator.play(() -> served.coordinator.submit(fill, Duration.ofMinutes(1)));
                Map<String, Long> before = revisions(served);
                Write write = anyWrite(values);

                boolean isAccepted = accepts(write);

                Map<String, Long> after = revisions(served);
                List<String> named = allKeys().filter(write.names()).filter(key -> !isRecord(key)).toList();
                assertThat(allKeys().filter(key -> !after.getOrDefault(key, 0L).equals(before.get(key))))
                        .as(write.text()).allMatch(RandomWritesTest::isAllowed)
                        .isEqualTo(isAccepted ? named : List.of());
                if (write.isOfOneKey()) {
                    assertThat(isAccepted).as(write.text())
                            .isEqualTo(named.stream().anyMatch(RandomWritesTest::isAllowed));
                }
            }
            assertThat(served.defects()).isEmpty();
        }
    }

    private static boolean accepts(Write write) {
        try {
            write.call().run();
            return true;
        } catch (StatusRuntimeException refusal) {
            assertThat(refusal.getStatus().getCode().name()).isIn("PERMISSION_DENIED", "INVALID_ARGUMENT");
            return false;
        }
    }
}
