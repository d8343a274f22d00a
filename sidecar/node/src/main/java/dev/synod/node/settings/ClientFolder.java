package dev.synod.node.settings;

import dev.synod.node.access.Caller;
import dev.synod.node.access.TokenFile;
import dev.synod.spec.AccessRule;
import dev.synod.spec.ClientToken;
import dev.synod.storage.FileDiskRights;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * A folder with the rules of a cluster and a token for each of its clients. The local mode and the test kit
 * create it, because they have no operator. Only the owner may read the files.
 */
public final class ClientFolder {
    /** The client with the token of {@link Setting#TOKEN_FILE}. */
    public static final String APPLICATION = Caller.APPLICATION_NAME;

    private final Path folder;
    private final TreeSet<String> containers;

    /**
     * Describes a folder; {@link #write} creates it.
     *
     * @param folder the folder; its parent must exist
     * @param containers names of the containers that get a token, without the prefix {@code container:}
     */
    public ClientFolder(Path folder, Collection<String> containers) {
        this.folder = folder.toAbsolutePath().normalize();
        this.containers = new TreeSet<>(containers);
    }

    /**
     * Writes the rules, creates missing tokens, and deletes the tokens of other containers. Call it before
     * the members start.
     *
     * @param rules the content of {@link Setting#ACCESS_FILE}
     */
    public void write(String rules, SecureRandom random) throws IOException {
        FileDiskRights.createFolders(tokens());
        write(rules(), rules);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(tokens())) {
            for (Path file : files) {
                if (!containers.contains(file.getFileName().toString())) {
                    Files.delete(file);
                }
            }
        }
        for (Path file : tokenFiles().values()) {
            if (TokenFile.read(file) == null) {
                write(file, ClientToken.draw(random) + "\n");
            }
        }
    }

    /**
     * Writes a hidden file and renames it, so that a member, which ignores hidden files, never reads half a
     * token.
     */
    private static void write(Path file, String text) throws IOException {
        Path writing = file.resolveSibling("." + file.getFileName());
        try (FileChannel channel = FileDiskRights.open(writing, StandardOpenOption.CREATE,
                StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        }
        Files.move(writing, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private Path rules() {
        return folder.resolve("rules");
    }

    private Path tokens() {
        return folder.resolve("containers");
    }

    /** The settings of the members that use this folder. */
    public Map<Setting, String> settings() {
        return Map.of(Setting.ACCESS_FILE, rules().toString(), Setting.CLIENT_TOKENS, tokens().toString(),
                Setting.TOKEN_FILE, folder.resolve(APPLICATION).toString());
    }

    /** The token file of each client, by the name of the client in the rules. */
    public Map<String, Path> tokenFiles() {
        Map<String, Path> files = new LinkedHashMap<>();
        containers.forEach(name -> files.put(AccessRule.CONTAINER + name, tokens().resolve(name)));
        files.put(APPLICATION, folder.resolve(APPLICATION));
        return files;
    }
}
