package dev.synod.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The command line of {@code sidecar/simulation/run}. */
final class CommandLine {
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
              --subject WHAT       register (only the consensus core), coordination (the whole member) or
                                   agents (agents in front of members). By default, the seed decides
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
              sidecar/simulation/run --seconds 60
              sidecar/simulation/run --seed 0x1f3a --trace | less
              sidecar/simulation/run --seed 0x1f3a --shrink --html run.html
              sidecar/simulation/run --seed 0x1f3a --knobs 'members=3' --faults FILE --trace
              sidecar/simulation/run --mutants M01 E04_REMOVED_MEMBERS_COUNTED
              sidecar/simulation/run --mutants --share 2/7

            The last line is 'N passed, M failed'. The exit status is 0 if nothing failed, 1 if something
            failed, and 64 if the command line is invalid.
            """;

    private Mode mode = Mode.HELP;
    private boolean modeGiven;
    private long seconds;
    private long seeds;
    private long seed;
    private @Nullable Long from;
    private @Nullable SubjectKind subject;
    private String knobs = "";
    private @Nullable String faultsFile;
    private @Nullable String plant;
    private final List<String> mutants = new ArrayList<>();
    private int share = 1;
    private int shares = 1;
    private int threads = Runtime.getRuntime().availableProcessors();
    private int failuresMax = 5;
    private boolean shrink;
    private long shrinkSeconds = 60;
    private boolean trace;
    private boolean traceAll;
    private long traceLast = Long.MAX_VALUE;
    private @Nullable String htmlFile;
    private @Nullable String jsonFile;

    private CommandLine() {}

    /**
     * Parses the arguments.
     *
     * @throws UsageException if they are invalid; the message says why and what is allowed
     */
    static CommandLine parse(List<String> arguments) throws UsageException {
        CommandLine line = new CommandLine();
        List<String> rest = new ArrayList<>(arguments);
        while (!rest.isEmpty()) {
            line.take(rest);
        }
        line.check();
        return line;
    }

    private void take(List<String> rest) throws UsageException {
        String flag = rest.removeFirst();
        int equals = flag.indexOf('=');
        if (flag.startsWith("--") && equals > 0) {
            rest.addFirst(flag.substring(equals + 1));
            flag = flag.substring(0, equals);
        }
        switch (flag) {
            case "--seconds" -> {
                seconds = positive(flag, rest);
                batch(flag);
            }
            case "--seeds" -> {
                seeds = positive(flag, rest);
                batch(flag);
            }
            case "--seed" -> {
                seed = seed(flag, value(flag, rest));
                mode(Mode.REPLAY, flag);
            }
            case "--mutants" -> {
                mode(Mode.MUTANTS, flag);
                while (!rest.isEmpty() && !rest.getFirst().startsWith("-")) {
                    mutants.add(rest.removeFirst());
                }
            }
            case "--exhaustive" -> mode(Mode.EXHAUSTIVE, flag);
            case "--determinism" -> mode(Mode.DETERMINISM, flag);
            case "--hashes" -> mode(Mode.HASHES, flag);
            case "--help", "-h" -> {
                mode = Mode.HELP;
                modeGiven = true;
                rest.clear();
            }
            default -> takeOption(flag, rest);
        }
    }

    private void takeOption(String flag, List<String> rest) throws UsageException {
        switch (flag) {
            case "--subject" -> subject = subject(value(flag, rest));
            case "--from" -> from = seed(flag, value(flag, rest));
            case "--knobs" -> knobs = value(flag, rest);
            case "--faults" -> faultsFile = value(flag, rest);
            case "--plant" -> plant = value(flag, rest);
            case "--share" -> takeShare(value(flag, rest));
            case "--threads" -> threads = Math.toIntExact(Math.min(1_024, positive(flag, rest)));
            case "--failures" ->
                    failuresMax = Math.toIntExact(Math.min(Integer.MAX_VALUE, positive(flag, rest)));
            case "--shrink" -> shrink = true;
            case "--shrink-seconds" -> shrinkSeconds = positive(flag, rest);
            case "--trace" -> trace = true;
            case "--trace-last" -> {
                trace = true;
                traceLast = positive(flag, rest);
            }
            case "--trace-all" -> {
                trace = true;
                traceAll = true;
            }
            case "--html" -> htmlFile = value(flag, rest);
            case "--json" -> jsonFile = value(flag, rest);
            default -> throw new UsageException("unknown option '" + flag + "'; --help lists all options");
        }
    }

    private void mode(Mode wanted, String flag) throws UsageException {
        if (modeGiven && mode != wanted && mode != Mode.BATCH) {
            throw new UsageException(
                    flag + " and --" + mode.name().toLowerCase(Locale.ROOT).replace("replay", "seed")
                            + " cannot be used together");
        }
        mode = wanted;
        modeGiven = true;
    }

    /** A limit alone selects a batch; with another mode it limits that mode. */
    private void batch(String flag) throws UsageException {
        if (!modeGiven) {
            mode(Mode.BATCH, flag);
        }
    }

    private void takeShare(String text) throws UsageException {
        int slash = text.indexOf('/');
        try {
            share = Integer.parseInt(text.substring(0, Math.max(0, slash)));
            shares = Integer.parseInt(text.substring(slash + 1));
        } catch (NumberFormatException e) {
            throw new UsageException("--share is '" + text + "'; use K/N such as 2/7");
        }
        if (share < 1 || share > shares) {
            throw new UsageException("--share is " + text + "; K must be between 1 and N");
        }
    }

    private static SubjectKind subject(String text) throws UsageException {
        SubjectKind kind = SubjectKind.named(text);
        if (kind == null) {
            throw new UsageException("--subject is '" + text + "'; use register, coordination or agents");
        }
        return kind;
    }

    private static String value(String flag, List<String> rest) throws UsageException {
        if (rest.isEmpty()) {
            throw new UsageException(flag + " needs a value");
        }
        return rest.removeFirst();
    }

    private static long positive(String flag, List<String> rest) throws UsageException {
        String text = value(flag, rest);
        try {
            long number = Long.parseLong(text);
            if (number > 0) {
                return number;
            }
        } catch (NumberFormatException e) {
            // said below
        }
        throw new UsageException(flag + " is '" + text + "'; use a whole number of at least 1");
    }

    private static long seed(String flag, String text) throws UsageException {
        try {
            return text.startsWith("0x")
                    ? Long.parseUnsignedLong(text.substring(2), 16)
                    : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new UsageException(flag + " is '" + text + "'; use a number such as 4711 or 0x1f3a");
        }
    }

    private void check() throws UsageException {
        if (!modeGiven) {
            throw new UsageException(
                    "use one of --seconds, --seeds, --seed, --mutants, --exhaustive and --determinism");
        }
        require(!trace || mode == Mode.REPLAY, "--trace needs --seed");
        require(faultsFile == null || mode == Mode.REPLAY, "--faults needs --seed");
        require(shares == 1 || mode == Mode.MUTANTS, "--share needs --mutants");
        require(plant == null || mode == Mode.REPLAY || mode == Mode.BATCH,
                "--plant needs --seed, --seeds or --seconds");
        require(
                mode == Mode.REPLAY || mode == Mode.BATCH || (!shrink && htmlFile == null),
                "--shrink and --html need --seed, --seeds or --seconds");
        require(mode != Mode.REPLAY || (seconds == 0 && seeds == 0 && from == null),
                "--seed runs one seed; it cannot be used with --seconds, --seeds or --from");
        require(seconds == 0 || mode == Mode.BATCH, "--seconds can only be used with new seeds");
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

    long seed() {
        return seed;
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
        return mutants;
    }

    int share() {
        return share;
    }

    int shares() {
        return shares;
    }

    int threads() {
        return threads;
    }

    int failuresMax() {
        return failuresMax;
    }

    boolean shrink() {
        return shrink;
    }

    long shrinkSeconds() {
        return shrinkSeconds;
    }

    boolean trace() {
        return trace;
    }

    /** How many lines of the trace to print. */
    long traceLast() {
        return traceLast;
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
