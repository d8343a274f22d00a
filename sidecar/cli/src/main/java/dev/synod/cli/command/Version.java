package dev.synod.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.IVersionProvider;

/** The version of this program, which the build writes to {@code version.txt}. */
public final class Version implements IVersionProvider {
    /** The version of this program and of its images. */
    public static String current() {
        try (InputStream text = Version.class.getResourceAsStream("/dev/synod/cli/version.txt")) {
            return text == null ? "unknown" : new String(text.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException("version.txt cannot be read from the archive of this program", e);
        }
    }

    /** Whether this program was started as the plugin of kubectl. */
    public static boolean isPlugin() {
        return Boolean.getBoolean("synod.plugin");
    }

    /** The name with which the user has started this program. */
    public static String program() {
        return isPlugin() ? "kubectl synod" : "synodctl";
    }

    @Override
    public String[] getVersion() {
        return new String[] {program() + " " + current()};
    }
}
