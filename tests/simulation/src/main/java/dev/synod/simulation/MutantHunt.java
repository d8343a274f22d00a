package dev.synod.simulation;

import com.google.gson.JsonObject;
import dev.synod.simulation.mutants.Hunt;
import dev.synod.simulation.mutants.Mutant;
import dev.synod.simulation.mutants.MutantLoader;
import dev.synod.simulation.report.MutantTable;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Searches for planted bugs, a few at a time. */
final class MutantHunt {
    private static final long MEDIAN_SEEDS_MAX = 200;
    /** With fewer bugs, the median means nothing. */
    private static final int MEDIAN_OF_MIN = 20;

    private final Arguments line;
    private final List<Mutant> mutants;
    private final int total;
    private final long firstSeed;
    private final PrintStream out;
    private final PrintStream err;
    private final PrintStream text;
    private final Outputs outputs;
    private final List<Hunt> hunts = new ArrayList<>();
    private final List<Mutant> notHunted;
    private @Nullable Throwable broken;

    MutantHunt(Arguments line, List<Mutant> mutants, int total, long firstSeed, PrintStream out,
            PrintStream err) {
        this.line = line;
        this.mutants = mutants.stream().filter(mutant -> mutant.notHunted() == null).toList();
        this.total = total;
        this.firstSeed = firstSeed;
        this.out = out;
        this.err = err;
        this.outputs = new Outputs(line, new Setup(null, "", null), out, err);
        this.text = outputs.text();
        this.notHunted = mutants.stream().filter(mutant -> mutant.notHunted() != null).toList();
    }

    /**
     * Searches for all of them; returns how many were not found, or had a run that also fails without the
     * bug.
     */
    long run() {
        text.println(mutants.size() + " of " + total + " mutants, " + line.threads() + " at a time");
        AtomicInteger next = new AtomicInteger();
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < line.threads(); i++) {
            workers.add(Thread.ofPlatform().name("hunt-" + i).start(() -> work(next)));
        }
        for (Thread worker : workers) {
            try {
                worker.join();
            } catch (InterruptedException e) {
                throw new IllegalStateException("interrupted", e);
            }
        }
        if (broken instanceof IllegalArgumentException outdated) {
            throw outdated; // a mutant that no longer applies
        }
        if (broken != null) {
            throw new SimulatorBroken(broken);
        }
        hunts.sort((a, b) -> a.mutant().name().compareTo(b.mutant().name()));
        MutantTable table = new MutantTable(hunts, notHunted);
        for (Hunt hunt : hunts) {
            if (hunt.unsound() != null) {
                Setup sound = new Setup(SubjectKind.named(hunt.mutant().subject()), "", null);
                new Outputs(line, sound, out, err).failure(hunt.unsound());
            }
        }
        text.print(table.text());
        JsonObject json = Outputs.document();
        table.write(json);
        outputs.json(json);
        long failed = hunts.stream().filter(hunt -> !hunt.passed()).count();
        long passed = hunts.size() - failed;
        if (hunts.size() > MEDIAN_OF_MIN && table.medianSeeds() > MEDIAN_SEEDS_MAX) {
            text.println(
                    "FAILED the median is above %s seeds: the simulated faults have become too rare"
                            .formatted(MEDIAN_SEEDS_MAX));
            failed++;
        }
        text.println(passed + " passed, " + failed + " failed");
        return failed;
    }

    /** A run that did not end normally. */
    private static final class SimulatorBroken extends RuntimeException {
        private static final long serialVersionUID = 1L;

        SimulatorBroken(Throwable cause) {
            super("the simulator itself failed: " + cause.getMessage(), cause);
        }
    }

    private void work(AtomicInteger next) {
        try {
            for (int i = next.getAndIncrement(); i < mutants.size(); i = next.getAndIncrement()) {
                Hunt hunt = hunt(mutants.get(i));
                synchronized (hunts) {
                    hunts.add(hunt);
                    text.println(MutantTable.line(hunt));
                }
            }
        } catch (Throwable e) {
            synchronized (hunts) {
                broken = e;
            }
        }
    }

    private Hunt hunt(Mutant mutant) {
        String knobs = (mutant.knobs() + " " + line.knobs()).strip();
        Setup sound = new Setup(SubjectKind.named(mutant.subject()), knobs, null);
        Mutant bounded = line.seeds() == 0 ? mutant : mutant.within(Math.toIntExact(line.seeds()));
        LongFunction<String> planted =
                MutantLoader.of(mutant).create(MutantRuns.class, mutant.subject(), knobs);
        return Hunt.of(bounded, firstSeed, planted, sound::run);
    }
}
