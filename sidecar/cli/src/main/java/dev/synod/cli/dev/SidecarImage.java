package dev.synod.cli.dev;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The files of the sidecar's container image, which has no shell. */
final class SidecarImage {
    private static final Path RUNTIME = Path.of("/opt/synod/runtime");
    private static final Path START = Path.of("/opt/synod/lib/sidecar.start");
    private static final Path VOLUME = Path.of("/var/lib/synod");

    /** The folder of a local cluster. */
    static final Path DATA = VOLUME.resolve("dev");
    /** The entry point, which has the options and the AOT cache of a member. */
    static final List<String> ENTRY_POINT = List.of(RUNTIME.resolve("bin/java").toString(), "@" + START);

    private SidecarImage() {}

    /** False in the image of an application that has copied only {@code /opt/synod}. */
    static boolean runsThisProgram() {
        return RUNTIME.toString().equals(System.getProperty("java.home")) && Files.exists(START)
                && Files.isDirectory(VOLUME);
    }
}
