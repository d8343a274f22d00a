package dev.synod.state.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.state.tree.TreeOperation.Create;
import dev.synod.state.tree.TreeOperation.Delete;
import dev.synod.state.tree.TreeOperation.SetData;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TreeTest {
    private static final long SESSION = 5;
    private static final Bytes DATA = Bytes.of(new byte[100]);

    private final PlainHost host = new PlainHost();
    private final Tree tree = new Tree(host);

    @BeforeEach
    void plant() {
        tree.plant();
    }

    private TreeOutcome change(TreeOperation... operations) {
        return tree.change(SESSION, List.of(), List.of(operations));
    }

    private static Create create(String path, int flags) {
        return new Create(path, DATA, Acls.OPEN, flags, -1);
    }

    private String created(String path, int flags) {
        return ((TreeOutcome.Done) change(create(path, flags))).results().getFirst().path();
    }

    private TreeNode node(String path) {
        return Objects.requireNonNull(tree.find(path), path);
    }

    @Test
    void aSequentialNameHasTheNumberOfChildrenThatWereEverCreated() {
        assertThat(created("/queue", 0)).isEqualTo("/queue");
        assertThat(created("/queue/item-", 2)).isEqualTo("/queue/item-0000000000");
        assertThat(created("/queue/other", 0)).isEqualTo("/queue/other");
        change(new Delete("/queue/other", -1));
        assertThat(created("/queue/", 3)).isEqualTo("/queue/0000000002");
        assertThat(node("/queue").stat().childrenVersion()).isEqualTo(4);
    }

    @Test
    void theNumberOfASequentialNameWrapsAround() {
        tree.restore(new TreeElement.OfFamily("/zookeeper/quota", Integer.MAX_VALUE, 1));
        assertThat(created("/zookeeper/quota/a", 2)).isEqualTo("/zookeeper/quota/a2147483647");
        assertThat(created("/zookeeper/quota/a", 2)).isEqualTo("/zookeeper/quota/a-2147483648");
    }

    @Test
    void aNodeWithoutDataIsNotANodeWithEmptyData() {
        change(new Create("/none", null, Acls.OPEN, 0, -1),
                new Create("/empty", Bytes.EMPTY, Acls.OPEN, 0, -1));
        assertThat(node("/none").data()).isNull();
        assertThat(node("/empty").data()).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void aFailedTransactionHasNoEffectAndNoEvent() {
        created("/a", 0);
        host.takeEvents();
        long revision = host.revision;
        assertThat(change(create("/a/b", 0), new SetData("/a", null, -1), new Delete("/c", -1)))
                .isEqualTo(new TreeOutcome.Failed(2, ErrorCode.NO_NODE));
        assertThat(host.takeEvents()).isEmpty();
        assertThat(host.revision).isEqualTo(revision);
        assertThat(node("/a").data()).isEqualTo(DATA);
        assertThat(node("/a").children()).isEmpty();
    }

    @Test
    void allThatASessionOwnedEndsAtOneRevision() {
        created("/a", 0);
        created("/a/mine", 1);
        created("/b", 1);
        host.takeEvents();
        long revision = host.revision;
        tree.end(SESSION);
        assertThat(host.takeEvents()).containsExactly(
                new TreeEvent(TreeEvent.Kind.DELETED, "/a/mine", revision + 1, Acls.OPEN, Acls.OPEN),
                new TreeEvent(TreeEvent.Kind.DELETED, "/b", revision + 1, Acls.OPEN, Acls.OPEN));
        assertThat(host.revision).isEqualTo(revision + 1);
        assertThat(tree.ephemerals(SESSION)).isEmpty();
        assertThat(node("/a").stat().pzxid()).isEqualTo(revision + 1);
    }

    @Test
    void anEventCarriesTheListsThatTheNodeAndItsParentHadThen() {
        List<Acl> secret = List.of(new Acl(Acl.ALL, "digest", "anna:x"));
        change(new Create("/a", null, secret, 0, -1));
        tree.change(SESSION, List.of(new AuthId("digest", "anna:x")),
                List.of(new Create("/a/b", null, Acls.OPEN, 0, -1)));
        assertThat(host.takeEvents()).containsExactly(
                new TreeEvent(TreeEvent.Kind.CREATED, "/a", 2, secret, Acls.OPEN),
                new TreeEvent(TreeEvent.Kind.CREATED, "/a/b", 3, Acls.OPEN, secret));
    }

    @Test
    void aFullStateAcceptsOnlyTransactionsThatDoNotGrowIt() {
        created("/a", 0);
        host.bytesMax = host.bytes - 1;
        assertThat(change(create("/b", 0))).isEqualTo(new TreeOutcome.Failed(0, ErrorCode.SYSTEM_ERROR));
        assertThat(change(new SetData("/a", DATA, -1))).isInstanceOf(TreeOutcome.Done.class);
        assertThat(change(new SetData("/a", null, -1), create("/b", 0)))
                .isEqualTo(new TreeOutcome.Failed(1, ErrorCode.SYSTEM_ERROR));
        assertThat(change(new Delete("/a", -1))).isInstanceOf(TreeOutcome.Done.class);
    }

    @Test
    void aContainerIsPrunedOnlyAfterItHadAChildAndIfNothingChangedSince() {
        created("/container", 4);
        assertThat(tree.prunable()).isEmpty();
        assertThat(tree.prune("/container", host.revision)).isFalse();
        created("/container/child", 0);
        assertThat(tree.prune("/container", host.revision)).isFalse();
        change(new Delete("/container/child", -1));
        assertThat(tree.prunable()).extracting(TreeNode::path).containsExactly("/container");
        assertThat(tree.prune("/container", host.revision - 1)).isFalse();
        assertThat(tree.prune("/container", host.revision)).isTrue();
        assertThat(tree.find("/container")).isNull();
    }

    @Test
    void readersShareOneCopyOfLargeDataAndOfListsUntilTheyChange() {
        Bytes large = Bytes.of(new byte[10_000]);
        List<Acl> acl = List.of(new Acl(Acl.ALL, "world", "anyone"), new Acl(Acl.ALL, "digest", "anna:x"));
        change(new Create("/a", large, acl, 0, -1), create("/a/b", 0));
        TreeElement.OfNode read = node("/a").element();
        List<String> children = node("/a").children();
        assertThat(node("/a").data()).isSameAs(read.data()).isEqualTo(large);
        assertThat(node("/a").acl()).isSameAs(read.acl()).isEqualTo(acl);
        assertThat(node("/a").children()).isSameAs(children);

        Bytes next = Bytes.of(new byte[20_000]);
        change(new SetData("/a", next, -1), create("/a/c", 0));
        assertThat(node("/a").data()).isEqualTo(next);
        assertThat(node("/a").children()).containsExactly("b", "c").first().isSameAs(children.getFirst());
        assertThat(read.data()).isEqualTo(large);
        assertThat(children).containsExactly("b");
    }

    @Test
    void anOrdinaryNodeIsNeverPruned() {
        created("/plain", 0);
        created("/mine", 1);
        assertThat(tree.prune("/plain", host.revision)).isFalse();
        assertThat(tree.prune("/mine", host.revision)).isFalse();
        assertThat(tree.prune("/zookeeper/config", host.revision)).isFalse();
    }

    @Test
    void aWriteOfASessionCountsOnlyInItsTurn() {
        assertThat(tree.takesTurn(SESSION, 1, 2)).isFalse();
        assertThat(tree.takesTurn(SESSION, 1, 1)).isTrue();
        assertThat(tree.takesTurn(SESSION, 1, 1)).isFalse();
        assertThat(tree.takesTurn(SESSION, 1, 2)).isTrue();
        assertThat(tree.takesTurn(SESSION, 2, 3)).isFalse();
        assertThat(tree.takesTurn(SESSION, 2, 1)).isTrue();
        assertThat(tree.lastWrite(SESSION, 2)).isEqualTo(1);
        assertThat(tree.lastWrite(SESSION, 1)).isZero();
        tree.end(SESSION);
        assertThat(tree.lastWrite(SESSION, 2)).isZero();
    }

    @Test
    void timesAreThoseOfTheClockInTheLog() {
        tree.setClock(1_000);
        created("/a", 0);
        tree.setClock(2_000);
        change(new SetData("/a", null, -1));
        assertThat(node("/a").stat()).extracting(Stat::ctimeMillis, Stat::mtimeMillis)
                .containsExactly(1_000L, 2_000L);
    }

    @Test
    void anEmptiedTreeTakesAsMuchAsAFreshOne() {
        long bytes = host.bytes;
        long memoryBytes = host.memoryBytes;
        long hashes = host.hashes;
        tree.change(SESSION, List.of(), List.of(create("/zookeeper/a", 5)));
        assertThat(tree.find("/zookeeper/a")).isNull();
        assertThat(List.of(host.bytes, host.memoryBytes, host.hashes))
                .isEqualTo(List.of(bytes, memoryBytes, hashes));
    }

    @Test
    void aSnapshotWithANodeOutOfPlaceIsRefused() {
        var orphan = new TreeElement.OfNode("/none", "a", null, Acls.OPEN, 2, 2, 0, 0, 0, 0,
                Lifetime.PERSISTENT, 0);
        assertThatThrownBy(() -> tree.restore(orphan)).isInstanceOf(MalformedException.class);
        var owned =
                new TreeElement.OfNode("/", "a", null, Acls.OPEN, 2, 2, 0, 0, 0, 0, Lifetime.EPHEMERAL, 9);
        tree.restore(owned);
        assertThatThrownBy(() -> tree.restore(owned)).isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> tree.checkRestored(session -> session == SESSION))
                .isInstanceOf(MalformedException.class);
    }

    @ParameterizedTest
    @CsvSource({"10.1.2.3, 10.1.2.3, true", "10.1.2.3, 10.1.2.4, false", "10.1.0.0/16, 10.1.9.9, true",
        "10.1.0.0/15, 10.0.9.9, true", "10.1.0.0/16, 10.2.9.9, false", "0.0.0.0/0, 1.2.3.4, true",
        "fd00::1, fd00:0:0:0:0:0:0:1, true", "fd00::/8, fdff::1, true", "fd00::/16, fdff::1, false",
        "fd00::/8, 10.0.0.1, false", "::1, ::1, true"})
    void anAddressMatchesItsRange(String range, String address, boolean matches) {
        assertThat(Addresses.isValid(range)).isTrue();
        assertThat(Addresses.contains(range, address)).isEqualTo(matches);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "1.2.3", "1.2.3.256", "1.2.3.4/33", "1.2.3.4/", "1.2.3.4/-1", "a.b.c.d", "1:2",
                "1:2:3:4:5:6:7:8:9", "::1::", "1:2:3:4:5:6:7::8", "::/129", "fffff::", "host"})
    void aMalformedAddressIsNotAValidRange(String range) {
        assertThat(Addresses.isValid(range)).isFalse();
    }
}
