package dev.synod.simulation;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/** The command line of {@code tests/simulation/run}. */
final class Arguments {
    /** What the simulator does. */
    enum Mode {
        /** Runs new seeds until a limit is reached. */
        BATCH,
        /** Runs one seed again. */
        REPLAY,
        /** Plants bugs, each of which must be found. */
        MUTANTS,
        /** Tries every order of events in a small cluster. */
        EXHAUSTIVE,
        /** Runs the same seeds several times and compares the results. */
        DETERMINISM,
        /** Prints the trace hashes of seeds, which another process compares. */
        HASHES,
        /** Prints {@link #HELP}. */
        HELP
    }

    static final String HELP = """
            Runs the consensus core and the whole member in a simulated world with many faults.

            Modes, one of:
              --seconds S          run new seeds for S seconds
              --seeds N            run N new seeds; with --seconds, the first limit that is reached counts
              --seed X             run one seed again, as a decimal number or 0x...
              --mutants [ID...]    plant each known bug, or only those named; each must be found
              --exhaustive         try every order of events in a small cluster
              --determinism        run 50 seeds twice here and once in another process, and compare
              --help               this text

            Options:
              --subject WHAT       register (only the consensus core), coordination (the whole member),
                                   agents (agents in front of members), slowness (slow disks and
                                   starved members), minority (members that stay bad), reach (DNS and
                                   links of agents fail), jobs (HTTP jobs), groups (a group under all
                                   faults), balance (the moves of shards) or holds (sets of locks and
                                   bound keys). By default, the seed decides
              --each N             with --seeds: then add seeds until each subject has had N. From 200 on,
                                   a subject fails if it never had one of its faults or effects
              --from X             first seed of a batch (default: random, with --mutants 1)
              --knobs 'K=V ...'    use these parameters instead of those of the seed
              --faults FILE        with --seed: use the faults in FILE, one per line, instead of random ones
              --plant ID           plant a bug of the catalogue
              --share K/N          with --mutants: only the K-th of N parts of the catalogue
              --threads N          number of parallel runs (default: number of cores)
              --failures N         end a batch after N failed seeds (default 5)
              --shrink             simplify the first failure: remove all faults that it does not need
              --shrink-seconds S   how long --shrink may take (default 60)

            Output:
              --trace              with --seed: print a line for each event
              --trace-last N       with --seed: print only the last N of these lines
              --trace-all          also print timers, disk operations and steps
              --html FILE          write the run of the seed, or of the first failed one, as a web page
              --json FILE          write measurements, counts and failures as JSON; - for standard output

            Examples:
              tests/simulation/run --seconds 60
              tests/simulation/run --seed 0x1f3a --trace | less
              tests/simulation/run --seed 0x1f3a --shrink --html run.html
              tests/simulation/run --seed 0x1f3a --knobs 'members=3' --faults FILE --trace
              tests/simulation/run --mutants M01 E04_REMOVED_MEMBERS_COUNTED
              tests/simulation/run --mutants --share 2/7

            The last line is 'N passed, M failed'. The exit status is 0 if nothing failed, 1 if something
            failed, and 64 if the command line is invalid.
            """;

    private static final long EACH_MAX = 100_000;

    private Mode mode = Mode.HELP;
    @Option(names = {"--help", "-h"}, usageHelp = true) private boolean help;
    @Option(names = "--seconds", converter = Positive.class) private long seconds;
    @Option(names = "--seeds", converter = Positive.class) private long seeds;
    @Option(names = "--seed", converter = Seed.class) private @Nullable Long seed;
    @Option(names = "--mutants", arity = "0..*") private @Nullable List<String> mutants;
    @Option(names = "--exhaustive") private boolean exhaustive;
    @Option(names = "--determinism") private boolean determinism;
    @Option(names = "--hashes") private boolean hashes;

    @Option(names = "--subject") private @Nullable SubjectKind subject;
    @Option(names = "--each", converter = Positive.class) private long each;
    @Option(names = "--from", converter = Seed.class) private @Nullable Long from;
    @Option(names = "--knobs") private String knobs = "";
    @Option(names = "--faults") private @Nullable String faultsFile;
    @Option(names = "--plant") private @Nullable String plant;
    @Option(names = "--share") private Share share = new Share(1, 1);
    @Option(names = "--threads", converter = Positive.class) private long threads;
    @Option(names = "--failures", converter = Positive.class) private long failuresMax = 5;
    @Option(names = "--shrink") private boolean shrink;
    @Option(names = "--shrink-seconds", converter = Positive.class) private long shrinkSeconds = 60;

    @Option(names = "--trace") private boolean trace;
    @Option(names = "--trace-last", converter = Positive.class) private long traceLast;
    @Option(names = "--trace-all") private boolean traceAll;
    @Option(names = "--html") private @Nullable String htmlFile;
    @Option(names = "--json") private @Nullable String jsonFile;

    private Arguments() {}

    /**
     * Parses the arguments.
     *
     * @throws UsageException if they are invalid; the message says why and what is allowed
     */
    static Arguments parse(List<String> arguments) throws UsageException {
        Arguments line = new Arguments();
        ParseResult parsed;
        try {
            parsed = new CommandLine(line).setOverwrittenOptionsAllowed(true).setExpandAtFiles(false)
                    .registerConverter(SubjectKind.class, Arguments::subjectNamed)
                    .registerConverter(Share.class, Share::of)
                    .parseArgs(arguments.toArray(String[]::new));
        } catch (ParameterException e) {
            throw new UsageException(e.getMessage() + "; --help lists all options");
        }
        if (!line.help) {
            line.mode = line.chooseMode(parsed);
            line.check();
        }
        return line;
    }

    /** A limit alone selects a batch; with another mode it limits that mode. */
    private Mode chooseMode(ParseResult parsed) throws UsageException {
        List<String> given = Stream.of("--seed", "--mutants", "--exhaustive", "--determinism", "--hashes")
                .filter(parsed::hasMatchedOption).toList();
        require(given.size() <= 1, String.join(" and ", given) + " cannot be used together");
        require(!given.isEmpty() || seconds > 0 || seeds > 0,
                "use one of --seconds, --seeds, --seed, --mutants, --exhaustive and --determinism");
        if (seed != null) {
            return Mode.REPLAY;
        }
        if (mutants != null) {
            return Mode.MUTANTS;
        }
        if (exhaustive) {
            return Mode.EXHAUSTIVE;
        }
        if (determinism) {
            return Mode.DETERMINISM;
        }
        return hashes ? Mode.HASHES : Mode.BATCH;
    }

    /** The {@code part}-th of {@code parts} parts of the catalogue. */
    private record Share(int part, int parts) {
        static Share of(String text) {
            if (!text.matches("\\d{1,9}/\\d{1,9}")) {
                throw new TypeConversionException("it is '" + text + "'; use K/N such as 2/7");
            }
            int slash = text.indexOf('/');
            int part = Integer.parseInt(text.substring(0, slash));
            int parts = Integer.parseInt(text.substring(slash + 1));
            if (part < 1 || part > parts) {
                throw new TypeConversionException("it is " + text + "; K must be between 1 and N");
            }
            return new Share(part, parts);
        }
    }

    private static SubjectKind subjectNamed(String text) {
        SubjectKind kind = SubjectKind.named(text);
        if (kind == null) {
            throw new TypeConversionException(
                    "it is '%s'; use one of %s"
                            .formatted(text, SubjectKind.ALL.stream().map(SubjectKind::text).toList()));
        }
        return kind;
    }

    /** Reads a number of at least 1. */
    static final class Positive implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            if (!text.matches("0*[1-9]\\d{0,17}")) {
                throw new TypeConversionException("it is '" + text + "'; use a whole number of at least 1");
            }
            return Long.parseLong(text);
        }
    }

    /** Reads a seed in decimal or hexadecimal. */
    static final class Seed implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return text.startsWith("0x")
                        ? Long.parseUnsignedLong(text.substring(2), 16)
                        : Long.parseLong(text);
            } catch (NumberFormatException e) {
                throw new TypeConversionException(
                        "it is '" + text + "'; use a number such as 4711 or 0x1f3a");
            }
        }
    }

    private void check() throws UsageException {
        require(!trace() || mode == Mode.REPLAY, "--trace needs --seed");
        require(faultsFile == null || mode == Mode.REPLAY, "--faults needs --seed");
        require(shares() == 1 || mode == Mode.MUTANTS, "--share needs --mutants");
        require(plant == null || mode == Mode.REPLAY || mode == Mode.BATCH,
                "--plant needs --seed, --seeds or --seconds");
        require(
                mode == Mode.REPLAY || mode == Mode.BATCH || (!shrink && htmlFile == null),
                "--shrink and --html need --seed, --seeds or --seconds");
        require(mode != Mode.REPLAY || (seconds == 0 && seeds == 0 && from == null),
                "--seed runs one seed; it cannot be used with --seconds, --seeds or --from");
        require(seconds == 0 || mode == Mode.BATCH, "--seconds can only be used with new seeds");
        require(each == 0 || (mode == Mode.BATCH && seeds > 0), "--each needs --seeds, and no other mode");
        require(each <= EACH_MAX, "--each is " + each + "; allowed: 1 to " + EACH_MAX);
        require(subject == null || (mode != Mode.MUTANTS && mode != Mode.EXHAUSTIVE),
                "--subject cannot be used with --mutants or --exhaustive");
        require(mode != Mode.EXHAUSTIVE || (seeds == 0 && from == null && knobs.isEmpty()),
                "--exhaustive cannot be used with --seeds, --from or --knobs");
        require(jsonFile == null || mode == Mode.REPLAY || mode == Mode.BATCH || mode == Mode.MUTANTS,
                "--json needs --seed, --seeds, --seconds or --mutants");
        require(mode != Mode.HASHES || (seeds > 0 && from != null), "--hashes needs --from and --seeds");
    }

    private static void require(boolean holds, String message) throws UsageException {
        if (!holds) {
            throw new UsageException(message);
        }
    }

    Mode mode() {
        return mode;
    }

    /** The time limit in seconds; 0 for none. */
    long seconds() {
        return seconds;
    }

    /** The number of seeds; 0 for no limit. */
    long seeds() {
        return seeds;
    }

    /** The smallest number of seeds of each subject; 0 for none. */
    long each() {
        return each;
    }

    long seed() {
        return seed == null ? 0 : seed;
    }

    @Nullable
    Long from() {
        return from;
    }

    /** Null if the seed determines the subject. */
    @Nullable
    SubjectKind subject() {
        return subject;
    }

    String knobs() {
        return knobs;
    }

    @Nullable
    String faultsFile() {
        return faultsFile;
    }

    @Nullable
    String plant() {
        return plant;
    }

    List<String> mutants() {
        return mutants == null ? List.of() : mutants;
    }

    int share() {
        return share.part();
    }

    int shares() {
        return share.parts();
    }

    int threads() {
        return threads == 0 ? Runtime.getRuntime().availableProcessors() : Math.clamp(threads, 1, 1_024);
    }

    int failuresMax() {
        return Math.clamp(failuresMax, 1, Integer.MAX_VALUE);
    }

    boolean shrink() {
        return shrink;
    }

    long shrinkSeconds() {
        return shrinkSeconds;
    }

    boolean trace() {
        return trace || traceAll || traceLast > 0;
    }

    /** How many lines of the trace to print. */
    long traceLast() {
        return traceLast == 0 ? Long.MAX_VALUE : traceLast;
    }

    boolean traceAll() {
        return traceAll;
    }

    @Nullable
    String htmlFile() {
        return htmlFile;
    }

    @Nullable
    String jsonFile() {
        return jsonFile;
    }
}
