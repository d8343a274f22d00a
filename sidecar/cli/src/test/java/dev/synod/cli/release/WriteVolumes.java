package dev.synod.cli.release;

import dev.synod.node.Node;
import dev.synod.node.loop.NodeStatus;
import dev.synod.paxos.Role;
import dev.synod.state.Request;
import dev.synod.state.StateMachine;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * Runs a cluster of the release on the class path, and prints its volumes and a backup as text for
 * {@link ReleasedVolumes}. {@code docs/internals/storage.md} has the command.
 *
 * <p>The cluster has three voters and an observer. One voter is shut down; the other members are killed with
 * SIGKILL while a client writes.
 */
final class WriteVolumes {
    private static final String ENOUGH = "now kill me";
    private static final String TEST_KEY = "a key for tests, and not secret!";

    private WriteVolumes() {}

    /**
     * Starts a process that writes, kills it, and prints its volumes. The argument is {@code new} or
     * {@code encrypted} for a new cluster, or the level to which the cluster of the first release is raised.
     */
    public static void main(String... arguments) throws Exception {
        if (arguments.length > 1) {
            write(arguments[0], Path.of(arguments[1]));
            return;
        }
        Path folder = Files.createTempDirectory("volumes");
        Process writer = java(WriteVolumes.class.getName(), arguments[0], folder.toString());
        try (BufferedReader lines = writer.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); !ENOUGH.equals(line); line = lines.readLine()) {
                if (line == null) {
                    throw new IllegalStateException("the writer ended with status " + writer.waitFor());
                }
                System.out.println(line);
            }
            writer.destroyForcibly().waitFor();
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                byte[] bytes = Files.readAllBytes(file);
                System.out.println(
                        "file " + folder.relativize(file) + " " + bytes.length + " " + packed(bytes));
            }
        }
    }

    private static Process java(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    /** The bytes without the zeros at the end, compressed. */
    private static String packed(byte[] bytes) throws IOException {
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] == 0) {
            length--;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (var zipped = new GZIPOutputStream(out)) {
            zipped.write(bytes, 0, length);
        }
        return Base64.getEncoder().encodeToString(out.toByteArray());
    }

    private static SampleCluster start(String kind, Path folder) throws Exception {
        if (kind.equals("encrypted")) {
            Files.writeString(folder.resolve(ReleasedVolumes.KEY),
                    Base64.getEncoder().encodeToString(TEST_KEY.getBytes(StandardCharsets.UTF_8)));
        } else if (!kind.equals("new")) {
            ReleasedVolumes.of("a1d1031/volumes", folder);
            Files.delete(folder.resolve("backup"));
            return SampleCluster.raised(folder, Integer.parseInt(kind));
        }
        return SampleCluster.created(folder, ReleasedVolumes.settings(folder));
    }

    private static void write(String kind, Path folder) throws Exception {
        SampleCluster cluster = start(kind, folder);
        System.out.println("level " + cluster.read(StateMachine::level));
        List<Node> nodes = cluster.nodes;
        backUp(nodes.getFirst(), folder.resolve("backup"));
        int follower = nodes.getFirst().status().role() == Role.LEADER ? 1 : 0;
        SampleCluster.await("all members to apply the same entries", () -> nodes.stream()
                .map(node -> node.status().digest()).distinct().count() == 1);
        for (int i = 0; i < nodes.size(); i++) {
            NodeStatus status = nodes.get(i).status();
            System.out.println("applied " + SampleCluster.name(i) + " " + status.applied() + " "
                    + status.revision() + " " + Long.toHexString(status.digest()));
        }
        cluster.read(SampleCluster::contents).lines().forEach(line -> System.out.println("holds " + line));
        nodes.get(follower).drain();
        for (int i = 0;; i++) {
            cluster.put(Request.NONE, "other/late", String.valueOf(i));
            if (i == 3) {
                System.out.println(ENOUGH);
            }
        }
    }

    private static void backUp(Node member, Path file) throws Exception {
        List<String> words = new ArrayList<>(List.of("dev.synod.cli.Main", "backup", "--admin",
                "127.0.0.1:" + member.ports().ofAdmin(), "--file", file.toString()));
        Path key = file.resolveSibling(ReleasedVolumes.KEY);
        if (Files.exists(key)) {
            words.add("--volume-key=" + key);
        }
        Process backup = java(words.toArray(String[]::new));
        backup.inputReader(StandardCharsets.UTF_8).lines().forEach(System.err::println);
        if (backup.waitFor() != 0) {
            throw new IllegalStateException("the backup ended with status " + backup.exitValue());
        }
    }
}
