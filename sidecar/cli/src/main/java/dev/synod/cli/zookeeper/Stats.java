package dev.synod.cli.zookeeper;

import dev.synod.admin.output.Tree;
import dev.synod.state.tree.Stat;
import java.time.Instant;

/** Shows versions, times and counters of a node, with the names that zkCli uses. */
final class Stats {
    private Stats() {}

    static Tree with(Tree tree, Stat stat) {
        return tree.with("cZxid", stat.czxid())
                .with("ctime", Instant.ofEpochMilli(stat.ctimeMillis()).toString())
                .with("mZxid", stat.mzxid())
                .with("mtime", Instant.ofEpochMilli(stat.mtimeMillis()).toString())
                .with("pZxid", stat.pzxid())
                .with("cversion", stat.childrenVersion())
                .with("dataVersion", stat.version())
                .with("aclVersion", stat.aclVersion())
                .with("ephemeralOwner", stat.ephemeralOwner())
                .with("dataLength", stat.dataLength())
                .with("numChildren", stat.children());
    }

    /** One line for each field. */
    static String text(Stat stat) {
        StringBuilder lines = new StringBuilder();
        with(new Tree(), stat).fields()
                .forEach((name, value) -> lines.append(name).append(" = ").append(value).append('\n'));
        return lines.toString();
    }
}
