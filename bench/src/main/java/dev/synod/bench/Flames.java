package dev.synod.bench;

import java.io.IOException;
import java.nio.file.Path;
import one.convert.Arguments;
import one.convert.JfrToFlame;

/** Draws a recording of the JDK's flight recorder as a flame graph. */
final class Flames {
    /** The event of JDK 25 and later that also counts time in native code. */
    static final String EVENT = "jdk.CPUTimeSample";

    private Flames() {}

    /** Writes a web page with one tower of calls for each thread. */
    static void write(Path recording, String title, Path page) throws IOException {
        JfrToFlame.convert(recording.toString(), page.toString(),
                new Arguments("--cpu-time", "--threads", "--output", "html", "--title", Page.escaped(title)));
    }
}
