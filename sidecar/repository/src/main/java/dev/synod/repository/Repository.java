package dev.synod.repository;

import java.nio.file.Files;
import java.nio.file.Path;

/** The repository that contains the working directory, as it does for a test in Maven or in an IDE. */
public final class Repository {
    /** An archive of the sources has this file too, unlike {@code .git}. */
    private static final String MARK = "sidecar/repository/pom.xml";

    private Repository() {}

    /** The absolute path of the top folder. */
    public static Path root() {
        return rootOf(Path.of("").toAbsolutePath());
    }

    /** The absolute path of a file or folder, such as {@code docs/use/cli.md}. */
    public static Path path(String first, String... more) {
        return root().resolve(Path.of(first, more));
    }

    static Path rootOf(Path start) {
        for (Path folder = start; folder != null; folder = folder.getParent()) {
            if (Files.exists(folder.resolve(MARK))) {
                return folder;
            }
        }
        throw new IllegalStateException(
                start + " is outside the sources of Synod; use a module as the working directory");
    }
}
