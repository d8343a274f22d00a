package dev.synod.judges;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The file {@code differences}: tests that cannot pass, each with the reason. */
final class Differences {
    /** A line of the file. */
    record Difference(Judge judge, Selection tests, String reason) {}

    private final List<Difference> all;

    private Differences(List<Difference> all) {
        this.all = all;
    }

    static Differences read(Path file) throws IOException, UsageException {
        List<Difference> all = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            String text = line.strip();
            if (!text.isEmpty() && !text.startsWith("#")) {
                all.add(parse(file, text));
            }
        }
        return new Differences(all);
    }

    private static Difference parse(Path file, String line) throws UsageException {
        String[] parts = line.split("\\s+", 3);
        for (Judge judge : Judge.values()) {
            if (parts.length == 3 && judge.id().equals(parts[0])) {
                return new Difference(judge, Selection.of(parts[1]), parts[2]);
            }
        }
        throw new UsageException(
                file + ": '" + line
                        + "' is malformed; allowed: JUDGE CLASS REASON, or JUDGE CLASS#METHOD REASON");
    }

    /** Returns whether a whole class is listed, and none of its methods. Such classes do not run. */
    boolean leavesOut(TestClass type) {
        List<Selection> listed = all.stream()
                .filter(each -> each.judge() == type.judge() && each.tests().selects(type.name()))
                .map(Difference::tests).toList();
        return !listed.isEmpty() && listed.stream().allMatch(Selection::isWholeClass);
    }

    /** Returns whether a method is listed. Such methods run, and may fail. */
    boolean expects(TestClass type, String method) {
        return all.stream().anyMatch(each -> each.judge() == type.judge()
                && each.tests().selects(type.name(), method));
    }
}
