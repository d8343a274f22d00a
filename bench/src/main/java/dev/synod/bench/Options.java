package dev.synod.bench;

import dev.synod.bench.cluster.OwnUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The options of the command line, as described in {@code bench/run --help}.
 *
 * @param slowScenarios the scenarios of {@code --slow}, which replace the others
 * @param cloud whether the load of {@code --cloud} replaces the scenarios
 * @param fleet the numbers of clients of {@code --fleet}, which replace the scenarios
 * @param seconds the time for each load in each round
 * @param longSeconds the time for each load with a fixed rate, and for each slow scenario
 * @param faults how often the leader of Synod is killed and stopped
 * @param warmUpSeconds how long each load with a fixed rate runs at full speed before the first round
 * @param members the number of members of each system
 * @param tls whether members use TLS between each other
 * @param rules whether Synod is also measured with access rules
 * @param optimizingCompiler whether Synod is also measured with the optimizing compiler
 * @param uncached whether Synod is also measured without its AOT cache
 * @param against a folder distribution of another build of Synod
 * @param docs the page whose results are replaced
 */
record Options(
        Set<Scenario> scenarios, Set<Slowness> slowScenarios, boolean cloud, List<Integer> fleet,
        Set<String> systems, int rounds, int seconds, int longSeconds, int faults, int warmUpSeconds,
        int members, boolean tls, boolean rules, boolean optimizingCompiler, boolean uncached,
        Optional<Path> json, Optional<Path> html, Optional<Path> against, Optional<Path> docs) {
    /** All systems, in the order of the report. */
    static final List<String> SYSTEMS = List.of("synod", "etcd", "zookeeper");

    private static final int ROUNDS = 3;
    private static final int SECONDS = 2;
    private static final int LONG_SECONDS = 20;
    private static final int SLOW_SECONDS = 30;
    private static final int COLD_SECONDS = 45;
    private static final List<String> WITH_SLOW =
            List.of("--slow", "--scenario", "--system", "--seconds", "--against", "--docs");
    private static final List<String> WITH_CLOUD = List.of("--cloud", "--system", "--rounds", "--seconds",
            "--warm-up", "--quick", "--optimizing-compiler", "--against", "--docs");
    private static final List<String> WITH_FLEET = List.of("--fleet", "--agents", "--system", "--seconds",
            "--optimizing-compiler", "--against", "--docs");
    private static final List<Integer> FLEETS = List.of(FleetReport.NO_CROWD, 3_000, 6_000, 10_000);
    private static final int FLEET_MOST = 15_000;
    private static final int WARM_UP_SECONDS = 25;
    private static final int QUICK_SECONDS = 1;
    private static final int MOST = 1_000;

    /** The options as they were given. */
    private static final class Given {
        @Option(names = "--scenario", split = ",") List<String> scenarios = new ArrayList<>();
        @Option(names = "--system", split = ",") List<String> systems = new ArrayList<>();
        @Option(names = "--rounds") Optional<String> rounds = Optional.empty();
        @Option(names = "--seconds") Optional<String> seconds = Optional.empty();
        @Option(names = "--warm-up") Optional<String> warmUp = Optional.empty();
        @Option(names = "--members") String members = "3";
        @Option(names = "--quick") boolean quick;
        @Option(names = "--slow") boolean slow;
        @Option(names = "--cloud") boolean cloud;
        @Option(names = "--fleet") boolean fleet;
        @Option(names = "--agents", split = ",") List<Integer> agents = new ArrayList<>();
        @Option(names = "--uncached") boolean uncached;
        @Option(names = "--cold") boolean cold;
        @Option(names = "--faults") Optional<String> faults = Optional.empty();
        @Option(names = "--tls") boolean tls;
        @Option(names = "--no-tls") boolean noTls;
        @Option(names = "--rules") boolean rules;
        @Option(names = "--optimizing-compiler") boolean optimizingCompiler;
        @Option(names = "--json") Optional<String> json = Optional.empty();
        @Option(names = "--html") Optional<String> html = Optional.empty();
        @Option(names = "--against") Optional<Path> against = Optional.empty();
        @Option(names = "--docs") Optional<String> docs = Optional.empty();
    }

    static Options parse(List<String> arguments) {
        Given given = new Given();
        try {
            ParseResult parsed = new CommandLine(given).setOverwrittenOptionsAllowed(true)
                    .setExpandAtFiles(false).parseArgs(arguments.toArray(String[]::new));
            checkMode(parsed, WITH_SLOW);
            checkMode(parsed, WITH_CLOUD);
            checkMode(parsed, WITH_FLEET);
        } catch (ParameterException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        int members = members(given.members);
        boolean quick = given.quick;
        List<String> systems = given.systems.stream().map(Options::system).toList();
        if (given.tls && given.noTls) {
            throw new UsageException("--tls and --no-tls exclude each other");
        }
        int rounds = given.rounds.map(n -> number("--rounds", n)).orElse(quick ? 1 : ROUNDS);
        Optional<Integer> seconds = given.seconds.map(n -> number("--seconds", n))
                .or(() -> quick ? Optional.of(QUICK_SECONDS) : Optional.empty());
        int faults = given.faults.map(n -> number("--faults", n)).orElse(rounds);
        int warmUp = given.warmUp.map(n -> number("--warm-up", n))
                .orElse(quick ? QUICK_SECONDS : WARM_UP_SECONDS);
        if (given.cold) {
            Stream.of(Scenario.values()).filter(Scenario::isCold).forEach(it -> given.scenarios.add(it.id));
        }
        boolean hasMode = given.slow || given.cloud || given.fleet;
        Set<Scenario> scenarios = hasMode ? Set.of() : scenarios(given.scenarios, members, quick);
        int longSeconds = hasMode ? SLOW_SECONDS : areCold(scenarios) ? COLD_SECONDS : LONG_SECONDS;
        return new Options(scenarios,
                given.slow ? slowScenarios(given.scenarios) : Set.of(), given.cloud, fleet(given),
                new LinkedHashSet<>(systems.isEmpty() ? SYSTEMS : systems),
                rounds, seconds.orElse(SECONDS), seconds.orElse(longSeconds), faults, warmUp, members,
                !given.noTls, given.rules, given.optimizingCompiler, given.uncached,
                given.json.map(name -> file("--json", name)), given.html.map(name -> file("--html", name)),
                given.against, given.docs.map(name -> file("--docs", name)));
    }

    /** @param allowed the option that selects a mode, its other options, and {@code --docs} */
    private static void checkMode(ParseResult parsed, List<String> allowed) {
        if (parsed.hasMatchedOption(allowed.getFirst()) && !parsed.matchedOptions().stream()
                .allMatch(option -> allowed.contains(option.longestName()))) {
            throw new UsageException("%s takes only %s and --write-docs".formatted(allowed.getFirst(),
                    String.join(", ", allowed.subList(1, allowed.size() - 1))));
        }
    }

    private static List<Integer> fleet(Given given) {
        if (given.agents.isEmpty()) {
            return given.fleet ? FLEETS : List.of();
        }
        if (!given.fleet || given.agents.stream().anyMatch(count -> count < 0 || count > FLEET_MOST)) {
            throw new UsageException("--agents needs --fleet, and takes numbers from 0 to " + FLEET_MOST);
        }
        return given.agents.stream().distinct().toList();
    }

    /** Whether all scenarios are those of {@code --cold}. */
    static boolean areCold(Set<Scenario> scenarios) {
        return scenarios.stream().allMatch(Scenario::isCold);
    }

    /** The named scenarios, or all that fit the other options. */
    private static Set<Scenario> scenarios(List<String> names, int members, boolean quick) {
        Set<Scenario> scenarios = EnumSet.noneOf(Scenario.class);
        names.forEach(name -> scenarios.add(Scenario.of(name)));
        if (scenarios.isEmpty()) {
            scenarios.addAll(EnumSet.allOf(Scenario.class));
            scenarios.removeIf(Scenario::needsNewCluster);
            if (quick) {
                scenarios.removeIf(scenario -> scenario.hasManySessions() || scenario.needsNewCluster());
            }
            if (members == 1) {
                scenarios.removeIf(Scenario::needsAnotherLeader);
            }
            if (!canDropPackets()) {
                scenarios.remove(Scenario.DROPPED);
            }
        }
        if (members == 1 && scenarios.stream().anyMatch(Scenario::needsAnotherLeader)) {
            throw new UsageException("'killed', 'stopped' and 'dropped' need at least 3 members");
        }
        return scenarios;
    }

    /** The named scenarios, or all that this user can run. */
    private static Set<Slowness> slowScenarios(List<String> names) {
        Set<Slowness> scenarios = EnumSet.noneOf(Slowness.class);
        names.forEach(name -> scenarios.add(Slowness.of(name)));
        if (scenarios.isEmpty()) {
            scenarios.addAll(EnumSet.allOf(Slowness.class));
            scenarios.removeIf(scenario -> scenario.needsQuotas() && !Quota.isAllowed());
        }
        return scenarios;
    }

    private static boolean canDropPackets() {
        try {
            return OwnUser.isAllowed();
        } catch (IOException e) {
            return false;
        }
    }

    private static String system(String name) {
        if (!SYSTEMS.contains(name)) {
            throw new UsageException(
                    "there is no system '" + name + "'; there are " + String.join(", ", SYSTEMS));
        }
        return name;
    }

    private static int members(String value) {
        if (!List.of("1", "3", "5", "7").contains(value)) {
            throw new UsageException("--members takes 1, 3, 5 or 7, not '" + value + "'");
        }
        return Integer.parseInt(value);
    }

    private static int number(String option, String value) {
        if (!value.matches("[1-9][0-9]{0,6}") || Integer.parseInt(value) > MOST) {
            throw new UsageException(option + " takes a number from 1 to " + MOST + ", not '" + value + "'");
        }
        return Integer.parseInt(value);
    }

    /** Checks an output file before the run instead of after it. */
    private static Path file(String option, String value) {
        Path file = Path.of(value).toAbsolutePath();
        Path folder = file.getParent();
        if (folder == null || !Files.isDirectory(folder) || Files.isDirectory(file)
                || !Files.isWritable(Files.exists(file) ? file : folder)) {
            throw new UsageException(option + " takes a file that can be written, not '" + value + "'");
        }
        return file;
    }
}
