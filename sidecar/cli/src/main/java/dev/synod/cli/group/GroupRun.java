package dev.synod.cli.group;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.child.GuardedChild;
import dev.synod.cli.child.ReleaseOnExit;
import dev.synod.cli.child.UserCommand;
import dev.synod.cli.command.DaemonOption;
import dev.synod.cli.command.Notices;
import dev.synod.cli.command.Spans;
import dev.synod.cli.sidecar.ClientOptions;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.client.Coordination;
import dev.synod.client.Group;
import dev.synod.client.Replica;
import dev.synod.client.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Joins a group, and runs a command for each shard that this replica gets. */
@Command(name = "run",
        customSynopsis = "synodctl group run [OPTION]... NAME [--shards N] -- COMMAND [ARGUMENT]...",
        description = {"Join a group, and run a command for each shard of this replica.",
            "",
            """
                    Start this in every replica. The replicas share the shards evenly, and each shard has at \
                    most one process. The process finds the number of its shard, from 0, in SYNOD_SHARD, the \
                    number of all shards in SYNOD_SHARDS, the name of the group in SYNOD_GROUP_NAME, and its \
                    lock and fencing token in SYNOD_LOCK_NAME and SYNOD_FENCING_TOKEN. A command that ends \
                    starts again after a pause. If the command of a shard keeps failing, the shard moves to \
                    a replica whose commands work.""",
            "",
            """
                    When a shard moves, its command and all processes that it started are asked to end \
                    (TERM). They keep the shard until they have ended, and are never killed for a move. If \
                    the lock of the shard cannot be renewed in time, they get TERM, and KILL before another \
                    replica can start. When synodctl is asked to end, it hands its shards over: the commands \
                    get TERM, and KILL after --finish-within.""",
            "",
            """
                    Without --shards, the group is only a list of the live replicas, as for service \
                    discovery. The command then starts once, when this replica has joined, and the replica \
                    leaves when the command ends. The command has no lock, so it continues during an outage, \
                    after which the replica joins again.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "any:without --shards, the exit status of the command",
            "64:a setting is invalid, or the command is not an executable file",
            "69:no sidecar answers at the start, or it does not support the request"},
        footer = {"", "Examples:",
            "  synodctl group run orders --shards 64 -- ./consume",
            "  synodctl group run node-ids --shards 1024 --max-shards 1 -- ./serve   # a unique number",
            "  synodctl group run web --value \"http://$POD_IP:8000\" -- ./serve       # only listed"})
final class GroupRun implements Callable<Integer> {
    private static final Duration WITHOUT_LIMIT = Duration.ofDays(100_000);
    private static final int SHARDS_MAX = 1024;

    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private ClientOptions client = new ClientOptions();

    @Mixin private DaemonOption daemons = new DaemonOption();

    // spotless:off
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the group.")
    private String name = "";

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "COMMAND",
            description = "The command to run and its arguments, after --.")
    private List<String> command = new ArrayList<>();

    @Option(names = "--shards", paramLabel = "N",
            description = """
                    The number of shards of the group, 1 to 1024. If the replicas are set to different \
                    numbers, the group uses the one that most ready replicas have, and the other replicas \
                    get no shard.""")
    private @Nullable Integer shards;

    @Option(names = "--max-shards", paramLabel = "N",
            description = "Hold at most N shards in this replica; default no limit.")
    private @Nullable Integer maxShards;

    @Option(names = "--value", paramLabel = "TEXT",
            description = "What others can read about this replica, such as its address; at most 512 bytes.")
    private String value = "";

    @Option(names = "--finish-within", paramLabel = "DURATION", converter = Spans.class,
            description = """
                    When synodctl is asked to end, give the commands DURATION between TERM and KILL; default \
                    about 10s, or --ttl if that is shorter. Give the pod a longer \
                    terminationGracePeriodSeconds.""")
    private Duration finishWithin = Duration.ZERO;

    @Option(names = "--settle-after", paramLabel = "DURATION", converter = Spans.class,
            description = """
                    After joining, wait for DURATION before taking shards from other replicas; default \
                    10s.""")
    private @Nullable Duration settleAfter;

    @Option(names = "--return-within", paramLabel = "DURATION", converter = Spans.class,
            description = """
                    When this replica has left or died, reserve its shards for DURATION for a replica with \
                    the same identity, such as a restarted pod of a StatefulSet. No replica runs them \
                    meanwhile. By default, they move at once.""")
    private Duration returnWithin = Duration.ZERO;
    // spotless:on

    @Override
    public Integer call() throws InterruptedException {
        check();
        try (ReleaseOnExit exit =
                shards == null ? new ReleaseOnExit() : ReleaseOnExit.withHandover(finishWithin);
                Notices.OfClient notices = new Notices.OfClient(spec);
                Coordination coordination = client.withoutSession(options)) {
            notices.setFilter(warning -> !(warning.getThrown() instanceof ShardCommand.Failed));
            Group group = ClientOptions.checked(() -> group(coordination));
            return shards == null ? runListed(group, exit) : runShards(group, shards, exit);
        }
    }

    private Group group(Coordination coordination) {
        Group group = coordination.group(name).value(Value.of(value)).finishWithin(finishWithin)
                .returnWithin(returnWithin);
        return settleAfter == null ? group : group.settleAfter(settleAfter);
    }

    private void check() {
        if (command.isEmpty()) {
            throw new CommandException(ExitStatus.USAGE, """
                    there is no command to run: write it after --, as in synodctl group run %s --shards 8 \
                    -- ./consume; see synodctl group run --help"""
                    .formatted(name));
        }
        if (shards != null && (shards < 1 || shards > SHARDS_MAX)) {
            throw new CommandException(ExitStatus.USAGE,
                    "--shards is %s; allowed: 1 to 1024".formatted(shards));
        }
        if (maxShards != null && (shards == null || maxShards < 1 || maxShards > SHARDS_MAX)) {
            throw new CommandException(ExitStatus.USAGE, shards == null
                    ? "--max-shards has no effect without --shards"
                    : "--max-shards is %s; allowed: 1 to 1024".formatted(maxShards));
        }
        if (shards == null && (settleAfter != null || !finishWithin.isZero() || !returnWithin.isZero())) {
            throw new CommandException(ExitStatus.USAGE,
                    "--finish-within, --settle-after and --return-within have no effect without --shards");
        }
        UserCommand.check(command); // now, and not at the first shard
    }

    private int runListed(Group group, ReleaseOnExit exit) throws InterruptedException {
        try (Replica replica = group.join()) {
            awaitJoined(replica);
            return new GuardedChild(command, Map.of("SYNOD_GROUP_NAME", name), client.ttl(),
                    () -> WITHOUT_LIMIT, Notices.of(spec)).allowingDaemons(daemons.isAllowed()).run(exit)
                    .orElseThrow();
        }
    }

    /** Ends only with an interrupt. */
    private int runShards(Group group, int count, ReleaseOnExit exit) throws InterruptedException {
        var task = new ShardCommand(command,
                Map.of("SYNOD_GROUP_NAME", name, "SYNOD_SHARDS", Integer.toString(count)), client.ttl(), exit,
                daemons.isAllowed(), Notices.of(spec));
        Group sharded = group.shards(count).maxShards(maxShards == null ? 0 : maxShards);
        try (Replica replica = sharded.start(task)) {
            awaitJoined(replica);
            while (true) {
                Thread.sleep(WITHOUT_LIMIT);
            }
        }
    }

    /** Outlasts a cluster without a quorum, but not a wrong endpoint. */
    private void awaitJoined(Replica replica) throws InterruptedException {
        if (!replica.awaitJoined(Duration.ZERO)) {
            try (SidecarConnection sidecar = options.open()) {
                sidecar.requireAnswer();
            }
        }
        if (!replica.awaitJoined(WITHOUT_LIMIT)) {
            throw new InterruptedException("this process was asked to end");
        }
        Notices.of(spec).accept("this replica has joined the group " + name);
    }
}
