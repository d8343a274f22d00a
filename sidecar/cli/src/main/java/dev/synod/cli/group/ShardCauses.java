package dev.synod.cli.group;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.synod.admin.output.Tree;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.ShardDetail;
import dev.synod.coordination.v1.ShardSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Splits the shards that do not simply run, so that each part has one replica and one cause. */
public final class ShardCauses {
    /** What the shards of a part share. Both are empty if there is none. */
    private record Cause(ShardDetail detail, String owner) {}

    private ShardCauses() {}

    /** The parts for the live page, with the most serious state first. */
    public static List<Object> trees(Group group) {
        Map<Integer, ShardDetail> details = new HashMap<>();
        group.getShardDetailsList()
                .forEach(it -> it.getShardsList().forEach(shard -> details.put(shard, it)));
        Map<Integer, String> owners = new HashMap<>();
        group.getReplicasList().stream().filter(replica -> replica.getShardCount() == group.getShards())
                .forEach(it -> it.getShardsList().forEach(shard -> owners.put(shard, Diagnosis.name(it))));
        List<Object> trees = new ArrayList<>();
        for (ShardSet set : group.getExceptionsList()) {
            Map<Cause, List<Integer>> parts = set.getShardsList().stream().collect(groupingBy(
                    shard -> new Cause(details.getOrDefault(shard, ShardDetail.getDefaultInstance()),
                            owners.getOrDefault(shard, "")),
                    LinkedHashMap::new, toList()));
            parts.forEach((cause, shards) -> trees.add(
                    tree(group, set.toBuilder().clearShards().addAllShards(shards).build(), cause).fields()));
        }
        return trees;
    }

    private static Tree tree(Group group, ShardSet part, Cause cause) {
        Diagnosis diagnosis = Diagnosis.of(group, part);
        return new Tree()
                .with("state", GroupViews.shown(group, part))
                .with("shards", part.getShardsList())
                .with("owner", cause.owner)
                .with("reason", diagnosis.cause())
                .with("nextStep", diagnosis.nextStep());
    }
}
