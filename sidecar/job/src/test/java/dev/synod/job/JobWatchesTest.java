package dev.synod.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.claim.KeyWatches;
import dev.synod.claim.KeyWatches.Follower;
import dev.synod.job.Replicas.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class JobWatchesTest {
    private final Replicas job = new Replicas();
    private final KeyWatches watches = new KeyWatches(job.add("@daily"));
    private final List<String> changed = new ArrayList<>();

    private Follower follow(String name) {
        Replica owner = job.add("@daily");
        owner.name = name;
        Follower follower = watches.follower(owner, revision -> changed.add(name));
        follower.renew();
        job.settle();
        return follower;
    }

    private List<Follower> followMany(IntFunction<String> name) {
        return IntStream.range(0, 1_000).mapToObj(name).map(this::follow).toList();
    }

    @Test
    void furtherJobsShareTheWatchOfTheirFolder() {
        List<Follower> all = followMany(i -> i % 2 == 0 ? "team/billing/eu/" + i : "other/" + i);

        assertThat(all).allMatch(Follower::isWatching);
        assertThat(job.folders).containsExactly("team/billing/", "other/");
        assertThat(job.watchCount()).isEqualTo(KeyWatches.SINGLE_MAX + 2);
    }

    @Test
    void aSharedWatchReportsAChangeOnlyToItsJob() {
        followMany(i -> "team/" + i);
        follow(Replicas.NAME);
        changed.clear();

        job.store("");
        job.settle();

        assertThat(changed).containsExactly(Replicas.NAME);
    }

    @Test
    void jobsInManyFoldersGetALimitedNumberOfWatchesWhichEndWithThem() {
        List<Follower> all = followMany(i -> "team/" + i + "/report");
        assertThat(job.watchCount()).isEqualTo(KeyWatches.SINGLE_MAX + KeyWatches.FOLDERS_MAX);
        assertThat(all.getLast().isWatching()).isFalse();

        all.forEach(Follower::leave);

        assertThat(job.watchCount()).isZero();
    }

    @Test
    void aRefusedFolderIsNotRequestedAgainForEachJobOrPing() {
        job.refusesWatches = true;
        List<Follower> all = followMany(i -> "team/" + i);

        job.pass(1);
        all.forEach(Follower::renew);

        assertThat(job.folders).containsExactly("team/");
        assertThat(all).noneMatch(Follower::isWatching);
    }
}
