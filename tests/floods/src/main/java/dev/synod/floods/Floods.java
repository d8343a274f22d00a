package dev.synod.floods;

import dev.synod.launcher.Certificate;
import dev.synod.launcher.Distribution;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Floods three members of the folder distribution, and prints whether they withstood it. */
public final class Floods {
    private static final int STATE_MIB = Integer.getInteger("floods.stateMib", 16);
    /** By default, about 2,000 values fill a state of any size. */
    private static final int VALUE_BYTES = Integer.getInteger("floods.valueBytes", STATE_MIB * 512);
    private static final List<Flood> ALL = Stream
            .of(ConnectionFloods.all(), WaitFloods.all(), OpenCallFloods.all(),
                    ValueFloods.all(), GroupFloods.all(), List.of(LargeWork.flood()), ValueFloods.filling(),
                    List.of(FullState.flood(VALUE_BYTES)))
            .flatMap(List::stream).toList();
    /** How long the members are observed after a flood, because its effects may still end them. */
    private static final long AFTER_SECONDS = 2;
    /** If other processes use more of the processors, the result is doubtful. */
    private static final int OTHERS_PERCENT = 20;
    private static final String ROW = "%-13s %-46s %7s %7s %9s %9s  %-6s %s%n";

    private final Members members;
    private int passed;
    private int failed;

    private Floods(Members members) {
        this.members = members;
    }

    /**
     * Runs the floods.
     *
     * @param arguments the distribution, an empty working folder, the cgroups for {@link Members},
     *     {@code --agent} if an agent gets the floods, and names of floods, or none for all, or
     *     {@code --agents N SECONDS} for {@link ManyAgents} instead; or only {@code --list}
     */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length == 1 && arguments[0].equals("--list")) {
            ALL.forEach(flood -> System.out.printf("%-13s %s%n", flood.name(), flood.sent()));
            return;
        }
        List<String> names = new ArrayList<>(List.of(arguments).subList(3, arguments.length));
        Path work = Files.createDirectories(Path.of(arguments[1]).toAbsolutePath());
        if (names.contains("--agents")) {
            Certificate certificate = Certificate.make(work);
            var members = new Members(Distribution.in(arguments[0]), work, certificate, arguments[2], false,
                    STATE_MIB);
            Runtime.getRuntime().addShutdownHook(new Thread(members::close));
            var agents = new ManyAgents(members);
            agents.start(Integer.parseInt(names.get(1)), certificate);
            boolean stood = agents.rollOut(Integer.parseInt(names.get(2)));
            System.out.printf("%n%d passed, %d failed%n", stood ? 1 : 0, stood ? 0 : 1);
            System.exit(stood ? 0 : 1);
        }
        boolean hasAgent = names.remove("--agent");
        List<Flood> wanted = new ArrayList<>(ALL);
        wanted.removeIf(flood -> !names.isEmpty() && !names.contains(flood.name()));
        if (wanted.size() < names.size()) {
            System.err.println(
                    "unknown flood in %s; tests/floods/run --list lists them"
                            .formatted(String.join(", ", names)));
            System.exit(64);
        }
        int failed;
        try (Members members = new Members(Distribution.in(arguments[0]), work, Certificate.make(work),
                arguments[2], hasAgent, STATE_MIB)) {
            Runtime.getRuntime().addShutdownHook(new Thread(members::close)); // Ctrl-C also ends the members
            Floods floods = new Floods(members);
            floods.run(wanted);
            failed = floods.failed;
        }
        System.exit(failed == 0 ? 0 : 1);
    }

    private void run(List<Flood> wanted) throws Exception {
        System.out.printf(Locale.ROOT, ROW, "flood", "sent", "taken", "memory", "unrenewed", "liveness",
                "result", "refused; errors");
        for (Flood flood : wanted) {
            Result result = flood(flood);
            print(flood, result);
        }
        System.out.printf("%n%d passed, %d failed%n", passed, failed);
    }

    /**
     * The result of one flood.
     *
     * @param wrong the errors; empty if the members withstood the flood
     */
    private record Result(Tally tally, Watch.Seen seen, List<String> wrong) {}

    private Result flood(Flood flood) throws Exception {
        System.err.println("flood: " + flood.name());
        members.prepare();
        Tally tally = new Tally();
        try (Watch watch = new Watch(members, flood.endsMembers())) {
            try {
                flood.run().to(members, tally);
                Calls.hold(AFTER_SECONDS);
            } catch (RuntimeException e) {
                tally.wrong("the flood failed: " + e);
            }
            Watch.Seen seen = watch.end();
            List<String> wrong = new ArrayList<>(seen.problems());
            if (tally.problem() != null) {
                wrong.add(tally.problem());
            }
            if (!wrong.isEmpty() && seen.others() > OTHERS_PERCENT) {
                wrong.add("other processes used " + seen.others() + " % of the processors");
            }
            return new Result(tally, seen, wrong);
        }
    }

    private void print(Flood flood, Result result) {
        boolean stood = result.wrong().isEmpty();
        passed += stood ? 1 : 0;
        failed += stood ? 0 : 1;
        Watch.Seen seen = result.seen();
        System.out.printf(Locale.ROOT, ROW, flood.name(), flood.sent(), result.tally().taken(),
                Math.round(seen.mostMib()) + " MiB", seconds(seen.unrenewed()), seconds(seen.slowestLive()),
                stood ? "ok" : "FAILED",
                result.tally().refused() + (stood ? "" : "; " + String.join("; ", result.wrong())));
        result.tally().notes().forEach(line -> System.out.println("    " + line));
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1e3);
    }
}
