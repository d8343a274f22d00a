package dev.synod.simulation.mutants;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Reads the file of a planted bug: what the bug is, a line {@code name: value} for each setting, an empty
 * line, and the change as {@code git diff} prints it. Line numbers in it are ignored.
 */
final class MutantFile {
    private static final String REGISTER = "register";
    private static final int SEEDS_MAX = 2_000;
    private static final List<String> SETTINGS =
            List.of("subject", "seeds", "knobs", "found by", "not hunted");

    private final String name;
    private final TreeMap<String, String> settings = new TreeMap<>();
    private final List<Edit> edits = new ArrayList<>();
    private final List<String> old = new ArrayList<>();
    private final List<String> changed = new ArrayList<>();
    private String bug = "";
    private String file = "";

    private MutantFile(String name) {
        this.name = name;
    }

    /**
     * Reads a mutant.
     *
     * @param name the name of the file, without its ending
     * @throws IllegalArgumentException if a line is invalid
     */
    static Mutant read(String name, List<String> lines) {
        MutantFile reader = new MutantFile(name);
        int blank = lines.indexOf("");
        if (blank < 1) {
            throw reader.wrong("begins with what the bug is, then the settings, then an empty line");
        }
        reader.bug = lines.getFirst();
        lines.subList(1, blank).forEach(reader::setting);
        lines.subList(blank + 1, lines.size()).forEach(reader::change);
        reader.endEdit();
        return reader.mutant();
    }

    private Mutant mutant() {
        String notHunted = settings.get("not hunted");
        if (notHunted == null && !settings.containsKey("found by")) {
            throw wrong("needs 'found by: CHECKS', or 'not hunted: REASON'");
        }
        if (edits.isEmpty()) {
            throw wrong("changes nothing");
        }
        String seeds = settings.getOrDefault("seeds", Integer.toString(SEEDS_MAX));
        return new Mutant(name, bug, settings.getOrDefault("subject", REGISTER), Integer.parseInt(seeds),
                settings.getOrDefault("knobs", ""), settings.getOrDefault("found by", ""), notHunted,
                List.copyOf(edits));
    }

    private void setting(String line) {
        int colon = line.indexOf(": ");
        if (colon < 0 || !SETTINGS.contains(line.substring(0, colon))) {
            throw wrong("has '" + line + "'; settings are " + SETTINGS);
        }
        settings.put(line.substring(0, colon), line.substring(colon + 2));
    }

    private void change(String line) {
        if (line.startsWith("--- ")) {
            endEdit();
            file = line.substring(4).replaceFirst("^a/", "");
        } else if (line.startsWith("@@")) {
            endEdit();
        } else if (line.isEmpty() || line.startsWith(" ")) {
            String same = line.isEmpty() ? "" : line.substring(1);
            old.add(same);
            changed.add(same);
        } else if (line.startsWith("-")) {
            old.add(line.substring(1));
        } else if (line.startsWith("+") && !line.startsWith("+++ ")) {
            changed.add(line.substring(1));
        } else if (!line.startsWith("+++ ") && !line.startsWith("diff ") && !line.startsWith("index ")) {
            throw wrong("has '" + line + "', which is not a line of a diff");
        }
    }

    private void endEdit() {
        if (!old.equals(changed)) {
            if (old.isEmpty()) {
                throw wrong("adds lines, but does not say where; add a line that stands before them");
            }
            edits.add(new Edit(file, List.copyOf(old), List.copyOf(changed)));
        }
        old.clear();
        changed.clear();
    }

    private IllegalArgumentException wrong(String message) {
        return new IllegalArgumentException(name + MutantCatalogue.ENDING + " " + message);
    }
}
