package dev.synod.node.access;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the client of a token. The client {@code application} has its token in one file, and each container
 * has its own file in a folder. The event loop can read the files, because they are small and cached, and are
 * read at most every 100 ms.
 */
final class Tokens {
    /** Maximum number of files in the folder. A pod has far fewer containers. */
    static final int CLIENTS_MAX = 256;

    private static final Logger LOG = LoggerFactory.getLogger(Tokens.class);
    private static final long FRESH_NANOS = 1_000_000_000;
    private static final long READ_AGAIN_NANOS = 100_000_000;

    private final @Nullable Path file;
    private final @Nullable Path folder;
    private final LongSupplier nanos;
    /** The tokens of containers, sorted by name. */
    private Map<String, Entry> containers = Map.of();
    private @Nullable Entry application;
    /** The containers that have had a token, until {@link #confirmRemovals} has missed it twice. */
    private final Set<String> known = ConcurrentHashMap.newKeySet();
    private Set<String> missed = Set.of();
    private long readNanos;
    private String lastRefusal = "";
    private List<String> lastProblems = List.of();

    /** One token, and the client that has it. */
    private record Entry(byte[] token, Caller caller) {}

    /**
     * Reads the tokens.
     *
     * @param file file with the token of the client {@code application}; null if there is none
     * @param folder folder with a file for each container; null if there is none
     * @throws IllegalArgumentException if the file contains no token, or the folder cannot be read
     */
    Tokens(@Nullable Path file, @Nullable Path folder, LongSupplier nanos) {
        this.file = file;
        this.folder = folder;
        this.nanos = nanos;
        this.readNanos = nanos.getAsLong();
        this.application = file == null ? null : application(file);
        if (file != null && application == null) {
            throw new IllegalArgumentException("""
                    the token file %s cannot be read, is empty, is longer than %s bytes, or is not one line \
                    of ASCII; write one such line to it, or remove the setting"""
                    .formatted(file, TokenFile.BYTES_MAX));
        }
        if (folder != null) {
            try {
                containers = containers(folder);
            } catch (IOException e) {
                throw new IllegalArgumentException("""
                        the folder of client tokens %s cannot be used: %s; it must contain one file for \
                        each container, with the token of that container"""
                        .formatted(folder, e.getMessage()), e);
            }
        }
    }

    /** Whether calls must send a token. */
    boolean areSet() {
        return file != null || folder != null;
    }

    /** The files and folders with the tokens, for messages. */
    String locations() {
        return Stream.of(folder, file).filter(Objects::nonNull).map(Path::toString)
                .collect(Collectors.joining(" and "));
    }

    /** The client with this token; null if there is none. Wrong and correct tokens take the same time. */
    @Nullable
    Caller callerOf(String shown) {
        long age = nanos.getAsLong() - readNanos;
        if (age > FRESH_NANOS) {
            refresh();
        }
        byte[] token = shown.getBytes(StandardCharsets.UTF_8);
        Caller caller = find(token);
        if (caller != null || age <= READ_AGAIN_NANOS) {
            return caller;
        }
        refresh();
        return find(token);
    }

    /** Whether containers have tokens. */
    boolean hasFolder() {
        return folder != null;
    }

    /** Whether the client is a container that no longer has any token. */
    boolean isRemoved(Caller caller) {
        return folder != null && caller.proof() == Proof.TOKEN
                && !caller.name().equals(Caller.APPLICATION_NAME) && !known.contains(caller.name());
    }

    /**
     * Returns whether a token is missing now, and was missing at the previous call too. One look is not
     * enough, because a file may be missing for a moment while it is replaced.
     */
    boolean confirmRemovals() {
        refresh();
        Set<String> missing = new HashSet<>(known);
        containers.values().forEach(entry -> missing.remove(entry.caller.name()));
        boolean hasRemoved = known.removeIf(name -> missing.contains(name) && missed.contains(name));
        missing.retainAll(known);
        missed = missing;
        return hasRemoved;
    }

    private @Nullable Caller find(byte[] token) {
        Caller found = null;
        for (Entry entry : containers.values()) {
            if (MessageDigest.isEqual(entry.token, token)) {
                found = entry.caller;
            }
        }
        Entry one = application;
        return one != null && MessageDigest.isEqual(one.token, token) && found == null ? one.caller : found;
    }

    /**
     * Reads the files again. A file that cannot be read, for example while it is replaced, keeps its token.
     */
    private void refresh() {
        readNanos = nanos.getAsLong();
        Entry found = file == null ? null : application(file);
        if (found != null) {
            application = found;
        }
        if (folder != null) {
            try {
                containers = containers(folder);
                lastRefusal = "";
            } catch (IOException e) {
                String refusal = String.valueOf(e.getMessage());
                if (!refusal.equals(lastRefusal)) {
                    lastRefusal = refusal;
                    LOG.error("""
                            the folder of client tokens {} cannot be read, so the previous tokens stay \
                            valid: {}""",
                            folder, refusal);
                }
            }
        }
    }

    private static @Nullable Entry application(Path file) {
        byte[] token = TokenFile.read(file);
        return token == null ? null : new Entry(token, Caller.APPLICATION);
    }

    /**
     * Reads the tokens of containers. Hidden files are ignored: Kubernetes uses them for the versions of a
     * Secret.
     */
    private Map<String, Entry> containers(Path from) throws IOException {
        Map<String, Entry> found = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(from, Tokens::isClient)) {
            for (Path path : files) {
                String name = path.getFileName().toString();
                byte[] token = TokenFile.read(path);
                Entry before = containers.get(name);
                if (token == null) {
                    problems.add(name + " cannot be read or is not one line of ASCII");
                }
                if (token != null) {
                    found.put(name, new Entry(token, Caller.container(name)));
                } else if (before != null) {
                    found.put(name, before);
                }
                if (found.size() > CLIENTS_MAX) {
                    throw new IOException("it has more than " + CLIENTS_MAX + " files");
                }
            }
        }
        Map<String, String> names = new HashMap<>();
        for (Map.Entry<String, Entry> each : found.entrySet()) {
            String same = names.put(new String(each.getValue().token, StandardCharsets.UTF_8), each.getKey());
            if (same != null) {
                problems.add("%s and %s have the same token, so both have the rights of %s"
                        .formatted(same, each.getKey(), each.getKey()));
            }
        }
        if (!problems.isEmpty() && !problems.equals(lastProblems)) {
            LOG.warn("the folder of client tokens {} has invalid or duplicate tokens: {}", from,
                    String.join("; ", problems));
        }
        lastProblems = problems;
        found.values().forEach(entry -> known.add(entry.caller.name()));
        return found;
    }

    private static boolean isClient(Path path) {
        return !path.getFileName().toString().startsWith(".") && Files.isRegularFile(path);
    }
}
