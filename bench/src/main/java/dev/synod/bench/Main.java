package dev.synod.bench;

import dev.synod.launcher.SlowDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;

/** Runs the benchmark and prints the report. {@code bench/run} builds the programs and starts this. */
public final class Main {
    private static final int USAGE = 64;
    private static final int OWN_ARGUMENTS = 5;

    private Main() {}

    /**
     * Runs the benchmark.
     *
     * @param arguments an empty working folder, a folder distribution of Synod, the programs etcd, slowdisk
     *     and load, and the options of the user. {@code --check} in place of the first five only checks the
     *     options
     */
    public static void main(String[] arguments) {
        try {
            if (arguments[0].equals("--check")) {
                Options.parse(List.of(arguments).subList(1, arguments.length));
                return;
            }
            System.exit(run(arguments));
        } catch (UsageException e) {
            System.err.println("bench/run: " + e.getMessage() + " (bench/run --help)");
            System.exit(USAGE);
        } catch (Exception e) {
            brokeOff("bench/run", e);
        }
    }

    /** Ends the process, because threads of clients would keep it running. */
    static void brokeOff(String command, Exception why) {
        String cause = why.getCause() == null ? "" : ": " + why.getCause();
        System.err.println(command + " failed: " + why + cause);
        System.err.println("The members' logs are in bench/target/work.");
        System.exit(1);
    }

    private static int run(String[] arguments) throws Exception {
        Path work = Path.of(arguments[0]);
        Options options =
                Options.parse(Arrays.asList(arguments).subList(OWN_ARGUMENTS, arguments.length));
        Machine machine = Machine.look(work, options.members());
        Systems systems = new Systems(options, work, Path.of(arguments[1]), Path.of(arguments[2]),
                Path.of(arguments[3]));
        boolean terminal = Boolean.getBoolean("synod.bench.terminal");
        if (options.cloud()) {
            SlowDisk probe = new SlowDisk(Path.of(arguments[3]), work.resolve("probe"));
            return new CloudBenchmark(systems, options, terminal).run(machine, probe, work);
        }
        if (!options.fleet().isEmpty()) {
            return new FleetBenchmark(systems, options, terminal).run(machine);
        }
        if (!options.slowScenarios().isEmpty()) {
            return new SlowBenchmark(systems, options, terminal).run(machine);
        }
        Benchmark benchmark = new Benchmark(systems, options, Path.of(arguments[4]), terminal);
        benchmark.run();
        Report report = new Report(machine, benchmark.versions(), options, benchmark.figures());
        System.out.print(Text.plain(report.tables(), report.conditions()));
        boolean written = write(options, report, work);
        benchmark.failures().forEach(failure -> System.out.println("FAILED: " + failure));
        System.out.printf("%n%d passed, %d failed%n", benchmark.passed(), benchmark.failures().size());
        return benchmark.failures().isEmpty() && written ? 0 : 1;
    }

    /** Writes the requested files, and returns whether all were written. */
    private static boolean write(Options options, Report report, Path work) throws IOException {
        if (options.json().isPresent()) {
            Files.writeString(options.json().get(), Json.of(report));
        }
        if (options.html().isPresent()) {
            Files.writeString(options.html().get(), Page.of(report));
        }
        if (options.docs().isEmpty()) {
            return true;
        }
        Path page = options.docs().get();
        if (report.disturbed()) {
            Path copy = work.resolveSibling(page.getFileName());
            System.out.printf(
                    "Other processes kept the machine busy, so the results are in %s, and not in %s%n",
                    copy, page);
            page = Files.copy(page, copy, StandardCopyOption.REPLACE_EXISTING);
        }
        Document part = Options.areCold(options.scenarios()) ? Document.COLD : Document.SUMMARY;
        if (!report.summary().isEmpty()) {
            part.replace(page, Text.markdown(report.summary(), report.conditions()));
        }
        if (!report.outages().isEmpty()) {
            Document.OUTAGES.replace(page, Text.markdown(report.outages(), report.conditions()));
        }
        return !report.disturbed();
    }
}
