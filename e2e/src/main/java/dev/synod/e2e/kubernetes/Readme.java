package dev.synod.e2e.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The commands in README.md. */
public final class Readme {
    private static final String PART = "\n**On Kubernetes**";
    private static final String RELEASED_CHART = " synod-0.3.0.tgz ";
    private static final String RELEASED_EXAMPLES = " examples/";

    private Readme() {}

    /**
     * The commands from the installation to an application that holds a lock, one per line. In README.md they
     * use the folder of a release; here they use the same files in the source tree.
     */
    public static List<String> commands(Path tree) {
        try {
            String text = Files.readString(tree.resolve("README.md"));
            String part = text.substring(text.indexOf(PART));
            return part.substring(0, part.indexOf("\n```\n")).lines()
                    .filter(line -> line.startsWith("helm ") || line.startsWith("kubectl "))
                    .map(line -> line.replace(RELEASED_CHART, " charts/synod ")
                            .replace(RELEASED_EXAMPLES, " deploy/examples/"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
