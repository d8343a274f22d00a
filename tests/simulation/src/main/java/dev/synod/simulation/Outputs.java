package dev.synod.simulation;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.synod.simulation.port.Fault;
import dev.synod.simulation.port.RunResult;
import dev.synod.simulation.report.FailureText;
import dev.synod.simulation.report.Numbers;
import dev.synod.simulation.report.TimelinePage;
import dev.synod.simulation.report.TimelineRecorder;
import dev.synod.simulation.shrink.Shrinker;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Functions that a replay and a batch share: failures, web pages, shrinking and files. */
final class Outputs {
    private final Arguments line;
    private final Setup setup;
    private final PrintStream text;
    private final PrintStream out;

    Outputs(Arguments line, Setup setup, PrintStream out, PrintStream err) {
        this.line = line;
        this.setup = setup;
        this.out = out;
        this.text = "-".equals(line.jsonFile()) ? err : out;
    }

    /** The stream for texts. It is not standard output if that receives JSON. */
    PrintStream text() {
        return text;
    }

    static String commit() {
        return System.getProperty("synod.commit", "unknown");
    }

    private String extraArguments(long seed) {
        return " --subject " + setup.kind(seed).text()
                + (line.plant() == null ? "" : " --plant " + line.plant())
                + (line.faultsFile() == null ? "" : " --faults " + line.faultsFile());
    }

    /** Prints one line, for a batch that continues. */
    void failedNow(RunResult result) {
        text.println("FAILED " + invariant(result) + "; replay: "
                + FailureText.replay(result, extraArguments(result.seed())));
    }

    void failure(RunResult result) {
        text.print(FailureText.of(result, Outputs.commit(), extraArguments(result.seed())));
    }

    /** Simplifies a failed run if the command line asks for it; returns the run to show. */
    RunResult shrunk(RunResult failed) {
        if (!line.shrink()) {
            return failed;
        }
        long deadline = System.nanoTime() + line.shrinkSeconds() * 1_000_000_000;
        Shrinker.Shrunk shrunk = Shrinker.shrink(
                failed,
                (knobs, faults) -> setup.run(failed.seed(), knobs, faults, null),
                () -> System.nanoTime() - deadline >= 0);
        List<Fault> faults = shrunk.faults();
        if (faults == null) {
            text.println("not shrunk: with its recorded faults the run does not break " + invariant(failed));
            return failed;
        }
        String file = "shrunk-" + Long.toHexString(failed.seed()) + ".faults";
        String arguments = " --subject " + setup.kind(failed.seed()).text()
                + (line.plant() == null ? "" : " --plant " + line.plant());
        String replay = FailureText.replay(shrunk.result(), arguments + " --faults " + file + " --trace");
        StringBuilder content = new StringBuilder("# " + replay + "\n# " + invariant(failed) + "\n");
        for (Fault fault : faults) {
            content.append(fault).append('\n');
        }
        write(file, content.toString());
        text.println("shrunk in " + shrunk.tried() + " runs: from " + failed.faults().size() + " faults and "
                + failed.steps()
                + " events to " + faults.size() + " faults and " + shrunk.result().steps() + " events");
        for (Fault fault : faults) {
            text.println("  " + fault);
        }
        text.println("  replay     " + replay);
        return shrunk.result();
    }

    private static String invariant(RunResult result) {
        RunResult.Failure failure = result.failure();
        return failure == null ? "nothing" : failure.invariant() + ": " + failure.message();
    }

    /** Runs a seed again with a recorder, and writes the web page. */
    void page(RunResult result) {
        String file = line.htmlFile();
        if (file == null) {
            return;
        }
        TimelineRecorder recorder = new TimelineRecorder(setup.kind(result.seed())::clientText);
        List<Fault> faults =
                result.knobs().equals(setup.knobs(result.seed())) ? setup.faults() : result.faults();
        RunResult again = setup.run(result.seed(), result.knobs(), faults, recorder);
        String title = "Synod, seed " + Numbers.seed(result.seed()) + ": "
                + (again.passed() ? "passed" : invariant(again));
        write(file, TimelinePage.of(recorder, title,
                FailureText.of(again, commit(), extraArguments(result.seed()))));
        text.println("timeline written to " + file);
    }

    /** A JSON document that names the commit. */
    static JsonObject document() {
        JsonObject json = new JsonObject();
        json.addProperty("commit", commit());
        return json;
    }

    void json(JsonObject document) {
        String file = line.jsonFile();
        String json = new GsonBuilder().setPrettyPrinting().serializeNulls().disableHtmlEscaping().create()
                .toJson(document) + "\n";
        if ("-".equals(file)) {
            out.print(json);
        } else if (file != null) {
            write(file, json);
        }
    }

    /** The failures among the results, as JSON. */
    JsonArray failures(List<RunResult> results) {
        JsonArray failures = new JsonArray();
        for (RunResult result : results) {
            RunResult.Failure failure = result.failure();
            if (failure != null) {
                JsonObject json = new JsonObject();
                json.addProperty("seed", Numbers.seed(result.seed()));
                json.addProperty("subject", setup.kind(result.seed()).text());
                json.addProperty("invariant", failure.invariant());
                json.addProperty("message", failure.message());
                json.addProperty("event", failure.step());
                json.addProperty("timeNanos", failure.timeNanos());
                json.addProperty("knobs", result.knobs().toString());
                json.addProperty("replay", FailureText.replay(result, extraArguments(result.seed())));
                failures.add(json);
            }
        }
        return failures;
    }

    private static void write(String file, String content) {
        try {
            Files.writeString(Path.of(file), content, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }
}
