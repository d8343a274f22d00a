package dev.synod.node.core;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Objects;

/** The version of this program. */
public final class Version {
    private Version() {}

    /** The version that the build has written. */
    public static String current() {
        try (InputStream text = Version.class.getResourceAsStream("/dev/synod/node/version.txt")) {
            return text == null ? "unknown" : new String(text.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException("version.txt cannot be read from the archive of this program", e);
        }
    }

    /** The time that the build has given to the files in the archive of this program, in UTC. */
    public static LocalDateTime builtAt() {
        try {
            URLConnection file =
                    Objects.requireNonNull(Version.class.getResource("Version.class")).openConnection();
            return file instanceof JarURLConnection archive
                    ? archive.getJarEntry().getTimeLocal()
                    : LocalDateTime.ofInstant(Instant.ofEpochMilli(file.getLastModified()), ZoneOffset.UTC);
        } catch (IOException e) {
            throw new UncheckedIOException("the archive of this program cannot be read", e);
        }
    }
}
