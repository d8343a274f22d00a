package dev.synod.node.core;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The version of the time zones that schedules use. */
public final class ZoneVersion {
    /** The format, the name "TZDB" with its length, and the number of versions. */
    private static final int HEADER_BYTES = 9;

    private ZoneVersion() {}

    /** Returns a version such as 2026a. It reads the file itself, because the JDK would load all zones. */
    public static String read() {
        Path file = Path.of(System.getProperty("java.home"), "lib", "tzdb.dat");
        try (var in = new DataInputStream(Files.newInputStream(file))) {
            in.skipNBytes(HEADER_BYTES);
            return in.readUTF();
        } catch (IOException e) {
            return "unknown";
        }
    }
}
