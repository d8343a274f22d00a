package dev.synod.judges;

import java.util.Locale;

/** A published test suite. */
enum Judge {
    CURATOR("curator-(client|framework|recipes)-.*-tests.jar"),
    ZOOKEEPER("zookeeper-.*-tests.jar"),
    /** Its tests are files in Python. */
    KAZOO("");

    /** A regular expression for the names of its jars. */
    final String jars;

    Judge(String jars) {
        this.jars = jars;
    }

    /** Its name on the command line and in the file of differences. */
    String id() {
        return name().toLowerCase(Locale.ROOT);
    }
}
