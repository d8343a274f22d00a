package dev.synod.cli.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Adds the release on the class path to the record of the released interfaces;
 * {@code docs/internals/storage.md} has the command.
 */
final class WriteOffer {
    private WriteOffer() {}

    /** The arguments are the source folder of the release, and the folder of the record. */
    public static void main(String... arguments) throws Exception {
        Path folder = Path.of(arguments[1]);
        add(programs(Path.of(arguments[0])), folder.resolve("programs.txt"));
        add(answers(Files.createTempDirectory("members")), folder.resolve("answers.txt"));
        System.exit(0);
    }

    /**
     * A release that lacks nothing of the record contains all earlier ones, so it can take their place.
     *
     * @throws IllegalStateException if the release lacks something; the record is then unchanged
     */
    static void add(Offer release, Path record) throws IOException {
        List<String> missing = Offer.of(Files.readAllLines(record)).missingIn(release);
        if (!missing.isEmpty()) {
            throw new IllegalStateException("this release breaks earlier ones: " + missing);
        }
        Files.write(record, release.lines());
    }

    /** The interfaces that are visible without a running member. */
    static Offer programs(Path tree) throws Exception {
        Offer offer = new Offer();
        new ProgramOffer(offer).read();
        new FileOffer(offer, tree).read();
        new PodOffer(offer, tree).read();
        return offer;
    }

    /** The interfaces of running members, whose volumes go to an empty folder. */
    static Offer answers(Path folder) throws Exception {
        Offer offer = new Offer();
        try (ServedOffer served = new ServedOffer(offer, SampleCluster.created(folder, Map.of()))) {
            served.read();
            served.readPlugin(folder);
            served.readJobRequest();
        }
        return offer;
    }
}
