package dev.synod.cli.release;

import dev.synod.cli.Run;
import dev.synod.node.core.KeyFile;
import dev.synod.node.settings.Setting;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Snapshot;
import dev.synod.state.Level;
import dev.synod.state.Restore;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.storage.EncryptedDisk;
import dev.synod.storage.FileDisk;
import dev.synod.storage.Volume;
import dev.synod.storage.VolumeKeys;
import dev.synod.storage.VolumeLimits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;

/**
 * The volumes and the backup that {@link WriteVolumes} wrote with a release.
 *
 * @param folder contains a folder for each member, the file {@code backup}, and the key if there is one
 * @param level the level of the cluster
 * @param contents the state, as {@link SampleCluster#contents} returns it
 * @param states the last reported state of each member, by the name of the member
 */
record ReleasedVolumes(Path folder, int level, String contents, Map<String, Applied> states) {
    /** The file with the key of encrypted volumes. */
    static final String KEY = "key";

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

    /** Unpacks the volumes in a file below {@code released}, which is named without {@code .txt}. */
    static ReleasedVolumes of(String sample, Path folder) throws IOException {
        int level = Level.FIRST;
        StringBuilder contents = new StringBuilder();
        Map<String, Applied> states = new TreeMap<>();
        try (InputStream in = Objects.requireNonNull(
                ReleasedVolumes.class.getResourceAsStream("/released/" + sample + ".txt"))) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                String[] words = line.split(" ", -1);
                switch (words[0]) {
                    case "level" -> level = Integer.parseInt(words[1]);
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
        return new ReleasedVolumes(folder, level, contents.toString(), states);
    }

    /** The settings that members need for the volumes in a folder. */
    static Map<Setting, String> settings(Path folder) {
        Path key = folder.resolve(KEY);
        return Files.exists(key) ? Map.of(Setting.VOLUME_KEY, key.toString()) : Map.of();
    }

    /** Runs {@code synodctl volume}, with the key if there is one. */
    Run volumeCommand(Object... arguments) {
        List<Object> words = new ArrayList<>(List.of("volume"));
        words.addAll(List.of(arguments));
        settings(folder).forEach((setting, value) -> words.add(setting.flag() + "=" + value));
        return Run.of(words.toArray());
    }

    private static byte[] unpacked(String text) throws IOException {
        try (var in = new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
            return in.readAllBytes();
        }
    }

    /** The state of a member after entry {@code last}, from its newest snapshot and its log. */
    StateMachine state(String member, long last) throws Exception {
        Path key = folder.resolve(KEY);
        VolumeKeys keys = Files.exists(key) ? KeyFile.read(key) : VolumeKeys.NONE;
        try (FileDisk disk = FileDisk.open(folder.resolve(member));
                Volume volume = Volume.open(EncryptedDisk.of(disk, keys), VolumeLimits.DEFAULT)) {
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
