package dev.synod.simulation.report;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.synod.simulation.mutants.Hunt;
import dev.synod.simulation.mutants.Mutant;
import dev.synod.simulation.port.RunResult;
import java.util.List;

/** The results for the planted bugs. */
public final class MutantTable {
    private final List<Hunt> hunts;
    private final List<Mutant> notHunted;

    /** A table of completed searches, and of the mutants that only other tests find. */
    public MutantTable(List<Hunt> hunts, List<Mutant> notHunted) {
        this.hunts = hunts;
        this.notHunted = notHunted;
    }

    /** One line for one search. */
    public static String line(Hunt hunt) {
        Mutant mutant = hunt.mutant();
        String fate = hunt.killed()
                ? "killed    " + pad(Integer.toString(hunt.seeds()), 6) + pad(hunt.invariant(), 16) + "seed "
                        + Numbers.seed(hunt.killer())
                : "SURVIVED  " + hunt.seeds() + " seeds; expected: " + mutant.foundBy();
        RunResult unsound = hunt.unsound();
        String apart = unsound == null
                ? ""
                : "  FAILED: seed " + Numbers.seed(unsound.seed()) + " fails without it too";
        return "  " + pad(mutant.name(), 38) + fate + apart;
    }

    private static String pad(String text, int width) {
        return text + " ".repeat(Math.max(1, width - text.length()));
    }

    /** A summary of a few lines. */
    public String text() {
        StringBuilder text = new StringBuilder();
        for (Mutant mutant : notHunted) {
            text.append("  ").append(pad(mutant.name(), 38)).append("not hunted: ")
                    .append(mutant.notHunted()).append('\n');
        }
        text.append("  killed ").append(killed()).append(" of ").append(hunts.size());
        text.append(", median ").append(medianSeeds()).append(" seeds\n");
        return text.toString();
    }

    /** How many were found. */
    public long killed() {
        return hunts.stream().filter(Hunt::killed).count();
    }

    /** The median of the number of seeds. A bug that was not found counts with its limit. */
    public long medianSeeds() {
        int[] seeds = hunts.stream().mapToInt(Hunt::seeds).sorted().toArray();
        return seeds.length == 0 ? 0 : seeds[seeds.length / 2];
    }

    /** Adds the searches to a JSON object, as a list {@code mutants}. */
    public void write(JsonObject json) {
        json.addProperty("killed", killed());
        json.addProperty("hunted", hunts.size());
        json.addProperty("medianSeeds", medianSeeds());
        JsonArray mutants = new JsonArray();
        for (Hunt hunt : hunts) {
            JsonObject mutant = new JsonObject();
            mutant.addProperty("id", hunt.mutant().id());
            mutant.addProperty("defect", hunt.mutant().name());
            mutant.addProperty("killed", hunt.killed());
            mutant.addProperty("seeds", hunt.seeds());
            mutant.addProperty("invariant", hunt.invariant());
            mutants.add(mutant);
        }
        json.add("mutants", mutants);
    }
}
