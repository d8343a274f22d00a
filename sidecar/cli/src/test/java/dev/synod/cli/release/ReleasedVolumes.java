package dev.synod.cli.release;

import dev.synod.paxos.Entry;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Snapshot;
import dev.synod.state.Restore;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.storage.FileDisk;
import dev.synod.storage.Volume;
import dev.synod.storage.VolumeLimits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;

/**
 * The volumes and the backup that {@link WriteVolumes} wrote with a release.
 *
 * @param folder contains a folder for each member, and the file {@code backup}
 * @param contents the state, as {@link SampleCluster#contents} returns it
 * @param states the last reported state of each member, by the name of the member
 */
record ReleasedVolumes(Path folder, String contents, Map<String, Applied> states) {
    /**
     * The state of a member, as the release reported it.
     *
     * @param index the last applied entry
     * @param digest covers every element of the state
     */
    record Applied(long index, long revision, String digest) {
        static Applied of(StateMachine state) {
            return new Applied(state.appliedIndex(), state.revision(), Long.toHexString(state.digest()));
        }
    }

    /** Unpacks the volumes of a release, which is identified by its commit. */
    static ReleasedVolumes of(String commit, Path folder) throws IOException {
        StringBuilder contents = new StringBuilder();
        Map<String, Applied> states = new TreeMap<>();
        try (InputStream in = Objects.requireNonNull(
                ReleasedVolumes.class.getResourceAsStream("/released/" + commit + "/volumes.txt"))) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                String[] words = line.split(" ", -1);
                switch (words[0]) {
                    case "holds" -> contents.append(line.substring("holds ".length())).append('\n');
                    case "applied" -> states.put(words[1],
                            new Applied(Long.parseLong(words[2]), Long.parseLong(words[3]), words[4]));
                    case "file" -> {
                        Path file = folder.resolve(words[1]);
                        Files.createDirectories(file.getParent());
                        Files.write(file, Arrays.copyOf(unpacked(words[3]), Integer.parseInt(words[2])));
                    }
                    default -> throw new IOException("unknown line: " + words[0]);
                }
            }
        }
        return new ReleasedVolumes(folder, contents.toString(), states);
    }

    private static byte[] unpacked(String text) throws IOException {
        try (var in = new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
            return in.readAllBytes();
        }
    }

    /** The state of a member after entry {@code last}, from its newest snapshot and its log. */
    StateMachine state(String member, long last) throws Exception {
        try (FileDisk disk = FileDisk.open(folder.resolve(member));
                Volume volume = Volume.open(disk, VolumeLimits.DEFAULT)) {
            Recovered recovered = volume.recover(1);
            Snapshot snapshot = Objects.requireNonNull(recovered.snapshot(), "the volume has no snapshot");
            Restore restore = new Restore(StoreRegistry.ALL);
            byte[] bytes = volume.readSnapshotState(snapshot);
            restore.accept(bytes, 0, bytes.length);
            StateMachine state = restore.finish();
            for (Entry entry : recovered.log()) {
                if (entry.index() > state.appliedIndex() && entry.index() <= last) {
                    state.apply(entry);
                }
            }
            return state;
        }
    }
}
