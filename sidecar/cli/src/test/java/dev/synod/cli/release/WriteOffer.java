package dev.synod.cli.release;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Writes the interfaces of the release on the class path; {@code docs/internals/storage.md} has the command.
 */
final class WriteOffer {
    private WriteOffer() {}

    /** The arguments are the source folder of the release, and the folder to write to. */
    public static void main(String... arguments) throws Exception {
        Path folder = Path.of(arguments[1]);
        Files.write(folder.resolve("programs.txt"), programs(Path.of(arguments[0])).lines());
        Files.write(folder.resolve("answers.txt"), answers(Files.createTempDirectory("members")).lines());
        System.exit(0);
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
