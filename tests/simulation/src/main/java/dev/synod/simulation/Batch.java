package dev.synod.simulation;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import dev.synod.simulation.port.RunResult;
import dev.synod.simulation.report.Figures;
import dev.synod.simulation.report.HitTable;
import dev.synod.simulation.report.Numbers;
import dev.synod.simulation.report.Progress;
import java.io.Console;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Runs new seeds until a limit is reached, and reports the results. */
final class Batch {
    private static final long UNRECOVERABLE_ONE_IN = 100;
    private static final long PROGRESS_NANOS = 5_000_000_000L;
    private static final long PROGRESS_TERMINAL_NANOS = 500_000_000L;

    private final Arguments line;
    private final Setup setup;
    private final long firstSeed;
    private final Outputs outputs;
    private final PrintStream err;

    Batch(Arguments line, Setup setup, long firstSeed, PrintStream out, PrintStream err) {
        this.line = line;
        this.setup = setup;
        this.firstSeed = firstSeed;
        this.outputs = new Outputs(line, setup, out, err);
        this.err = err;
    }

    /** Runs the batch; returns the number of failures: seeds, and requirements for the batch as a whole. */
    long run() {
        long start = System.nanoTime();
        long deadline = line.seconds() > 0 ? start + line.seconds() * 1_000_000_000L : Long.MAX_VALUE;
        SeedBatch batch = new SeedBatch(setup::run, setup::kind, seeds(), deadline, line.failuresMax());
        try (SummaryFirst _ = new SummaryFirst(batch::end)) {
            outputs.text().println(
                    "seeds from " + Numbers.seed(firstSeed) + " on, " + line.threads() + " at a time");
            batch.run(line.threads(), progress(start), outputs::failedNow);
            return summarize(batch);
        }
    }

    private LongStream seeds() {
        return setup.seeds(firstSeed, line.seeds() > 0 ? line.seeds() : Long.MAX_VALUE, line.each());
    }

    private long summarize(SeedBatch batch) {
        PrintStream text = outputs.text();
        if (batch.isEnded()) {
            text.println("ended early, after " + Numbers.grouped(batch.figures().seeds()) + " seeds");
        }
        Figures figures = batch.figures();
        List<RunResult> failures = batch.failures();
        boolean terminal = isTerminal();
        long demands = 0;
        for (SubjectKind kind : setup.kinds()) {
            text.println("hits of subject " + kind.text());
            text.print(new HitTable(batch.figures(kind).counters(), terminal).text());
        }
        for (RunResult failure : failures) {
            outputs.failure(failure);
        }
        for (SubjectKind kind : setup.kinds()) {
            demands += checkDemands(kind, batch.figures(kind), isJudged(batch.figures(kind)));
        }
        text.println("by subject, without the time for compiling and for collecting garbage");
        text.println(Figures.heading());
        for (SubjectKind kind : setup.kinds()) {
            text.println(batch.figures(kind).row(kind.text(), isJudged(batch.figures(kind))));
        }
        text.println("figures");
        text.print(figures.text());
        if (!batch.isEnded()) {
            show(failures);
        }
        writeJson(batch, failures);
        text.println(figures.passed() + " passed, " + (figures.failed() + demands) + " failed");
        return figures.failed() + demands;
    }

    /** The console may be null. Whether it is a terminal is checked separately. */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean isTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    private Consumer<Figures> progress(long start) {
        Progress progress = new Progress(line.each() > 0 ? seeds().count() : line.seeds(), line.seconds());
        boolean terminal = isTerminal();
        long every = terminal ? PROGRESS_TERMINAL_NANOS : PROGRESS_NANOS;
        long[] printed = {start};
        return figures -> {
            long now = System.nanoTime();
            if (now - printed[0] >= every) {
                printed[0] = now;
                String text = progress.line(figures, now - start);
                if (terminal) {
                    err.print("\r" + text + "\u001b[K\r");
                } else {
                    err.println(text);
                }
            }
        };
    }

    /** The coverage of a subject is not checked with few seeds, changed knobs or a failed seed. */
    private boolean isJudged(Figures ofSubject) {
        return ofSubject.seeds() >= HitTable.GATE_SEEDS && line.knobs().isEmpty() && ofSubject.failed() == 0;
    }

    /** If a batch tested nothing, or if most runs were unrecoverable, the simulator has a bug. */
    private long checkDemands(SubjectKind kind, Figures figures, boolean judged) {
        PrintStream text = outputs.text();
        String of = "subject " + kind.text() + ": ";
        // Two subjects test the members under all faults, so the others must only show their own effects.
        boolean ofMembers = kind == SubjectKind.REGISTER || kind == SubjectKind.COORDINATION;
        List<String> missed = new HitTable(figures.counters(), false).missed().stream()
                .filter(name -> ofMembers || name.startsWith("effect ")).toList();
        long broken = 0;
        if (!missed.isEmpty()) {
            text.println((judged ? "FAILED " : "") + of + "never hit: " + String.join(", ", missed));
            broken += judged ? 1 : 0;
        }
        if (judged && ofMembers && figures.unrecoverable() * UNRECOVERABLE_ONE_IN > figures.seeds()) {
            text.println("FAILED " + of + "more than one seed in " + UNRECOVERABLE_ONE_IN
                    + " was unrecoverable by design: " + figures.unrecoverable() + " of " + figures.seeds());
            broken++;
        }
        for (String gentle : judged && ofMembers ? figures.tooGentle() : List.<String>of()) {
            text.println("FAILED " + of + gentle);
            broken++;
        }
        return broken;
    }

    private void show(List<RunResult> failures) {
        if (!failures.isEmpty()) {
            outputs.page(outputs.shrunk(failures.getFirst()));
        } else if (line.htmlFile() != null) {
            outputs.page(setup.run(firstSeed));
        }
    }

    private void writeJson(SeedBatch batch, List<RunResult> failures) {
        JsonObject json = Outputs.document();
        json.addProperty("firstSeed", Numbers.seed(firstSeed));
        batch.figures().write(json);
        JsonObject subjects = new JsonObject();
        for (SubjectKind kind : setup.kinds()) {
            HitTable hits = new HitTable(batch.figures(kind).counters(), false);
            JsonObject subject = new JsonObject();
            batch.figures(kind).write(subject);
            subject.add("hits", hits.json());
            subject.add("neverHit", new Gson().toJsonTree(hits.missed()));
            subjects.add(kind.text(), subject);
        }
        json.add("subjects", subjects);
        json.add("failures", outputs.failures(failures));
        outputs.json(json);
    }
}
