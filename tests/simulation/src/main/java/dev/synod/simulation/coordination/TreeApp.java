package dev.synod.simulation.coordination;

import dev.synod.bytes.SeededRandom;
import dev.synod.simulation.coordination.Ask.Kind;
import dev.synod.state.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An application that uses the tree like a client of ZooKeeper: it sends several requests without waiting for
 * the answers, connects again with its session when its connection breaks, and then sets its watches again.
 * It also locks: it creates a sequential ephemeral node, and has the lock while no other one is lower.
 */
final class TreeApp {
    private static final int REQUESTS_MAX = 6;
    private static final int BURST_MAX = 40;
    /** Requests without an answer, after which it only reads answers. */
    private static final int OPEN_MAX = 120;
    private static final List<String> PARENTS = List.of("/a", "/b", "/c");
    private static final List<String> CHILDREN = List.of("/x", "/y", "/z");
    private static final String LOCKS = "/lock";
    private static final int CONTAINER = 4;

    private final long name;
    private final long ttlMillis;
    private final int locks;
    private long session;
    private @Nullable UUID home;
    private long connection;
    private long sent;
    private long heard;
    private long revision;
    private final ArrayDeque<String> open = new ArrayDeque<>();
    private final TreeSet<String> data = new TreeSet<>();
    private final TreeSet<String> missing = new TreeSet<>();
    private final TreeSet<String> children = new TreeSet<>();
    private final TreeSet<String> persistent = new TreeSet<>();
    private final TreeSet<String> recursive = new TreeSet<>();
    /** Parent of the nodes that compete for the wanted lock; empty for none. */
    private String lock = "";
    /** Its own one among them, once it is known. */
    private String own = "";
    private boolean holds;

    TreeApp(long name, long ttlMillis, int locks) {
        this.name = name;
        this.ttlMillis = ttlMillis;
        this.locks = locks;
    }

    // ---- asking -------------------------------------------------------------------------------------------

    Ask next(SeededRandom random) {
        // It connects again, perhaps at the same member. Its first requests may still be on their way.
        if (connection != 0 && random.chance(sent > 0 && heard == 0 ? 0.1 : 0.02)) {
            disconnected();
        }
        if (connection == 0) {
            return ask("", revision, 0);
        }
        List<String> lines = new ArrayList<>();
        if (sent == 0 && hasWatches()) {
            lines.add("again " + revision + " " + list(data) + " " + list(missing) + " " + list(children)
                    + " " + list(persistent) + " " + list(recursive));
        }
        if (open.size() < OPEN_MAX) {
            int count = 1 + random.below(random.chance(0.03) ? BURST_MAX : REQUESTS_MAX);
            if (random.chance(0.5)) {
                lock(lines, random);
            }
            while (lines.size() < count) {
                lines.add(line(random));
            }
        }
        Ask ask = ask(String.join("\n", lines), sent, heard);
        open.addAll(lines);
        sent += lines.size();
        return ask;
    }

    private Ask ask(String text, long number, long received) {
        return new Ask(Kind.TREE, name, session, name, home, Request.NONE, "", Ask.OWNER, (int) ttlMillis, 0,
                text, number, connection, received);
    }

    private boolean hasWatches() {
        return !(data.isEmpty() && missing.isEmpty() && children.isEmpty() && persistent.isEmpty()
                && recursive.isEmpty());
    }

    private static String list(Set<String> paths) {
        return paths.isEmpty() ? TreeScript.NONE : String.join(",", paths);
    }

    private static String path(SeededRandom random) {
        String parent = PARENTS.get(random.below(PARENTS.size()));
        return random.chance(0.3) ? parent : parent + CHILDREN.get(random.below(CHILDREN.size()));
    }

    private String line(SeededRandom random) {
        String path = path(random);
        String watch = random.chance(0.4) ? " watch" : " -";
        double kind = random.unit();
        if (kind < 0.22) {
            return "create " + path + " " + (random.chance(0.6) ? 0 : random.chance(0.7) ? 1 : CONTAINER);
        } else if (kind < 0.36) {
            return "delete " + path + " -1";
        } else if (kind < 0.5) {
            return "set " + path + " " + random.below(1_000);
        } else if (kind < 0.58) {
            return TreeScript.together("set " + path + " 0", "create " + path(random) + " 0",
                    "delete " + path(random) + " -1");
        } else if (kind < 0.68) {
            return "exists " + path + watch;
        } else if (kind < 0.8) {
            return "get " + path + watch;
        } else if (kind < 0.9) {
            return "list " + path + watch;
        } else if (kind < 0.93) {
            return "sync";
        } else if (kind < 0.95) {
            return "watch " + path + (random.chance(0.5) ? " PERSISTENT" : " RECURSIVE");
        }
        return kind < 0.97 ? "mine" : kind < 0.995 ? "ping" : "close";
    }

    private void lock(List<String> lines, SeededRandom random) {
        if (holds && random.chance(0.5)) {
            lines.add("delete " + lock + "/" + own + " -1");
            forgetLock();
        }
        if (lock.isEmpty()) {
            lock = LOCKS + random.below(locks);
            lines.add("create " + lock + " 0");
            lines.add("create " + lock + "/" + prefix(session) + " 3");
        }
        lines.add("list " + lock + " watch " + prefix(session));
    }

    /** The beginning of the names of the nodes with which a session locks. */
    static String prefix(long session) {
        return "s" + session + "-";
    }

    private void forgetLock() {
        lock = "";
        own = "";
        holds = false;
    }

    // ---- reading ------------------------------------------------------------------------------------------

    void learn(Ask ask, Told told) {
        if (ask.watch() != connection) {
            return;
        }
        if (told.watch() == 0) {
            disconnected();
            if (told.from() == 0) {
                session = 0;
                revision = 0;
                forgetLock();
                List.of(data, missing, children, persistent, recursive).forEach(TreeSet::clear);
            }
            return;
        }
        home = told.home();
        if (connection == 0) {
            connection = told.watch();
            session = told.from();
            return;
        }
        long number = told.from();
        for (String line : TreeScript.lines(told.text())) {
            if (connection != 0 && number++ == heard) {
                heard++;
                read(TreeScript.words(line, " "));
            }
        }
    }

    private void disconnected() {
        connection = 0;
        sent = 0;
        heard = 0;
        holds = false;
        open.clear();
    }

    private void read(List<String> words) {
        if (words.getFirst().equals(TreeScript.HUNG_UP)) {
            disconnected();
            return;
        }
        revision = Math.max(revision, Long.parseLong(words.get(1)));
        if (words.getFirst().equals(TreeScript.EVENT)) {
            notified(words.get(2), words.get(3));
        } else {
            answered(TreeScript.words(open.remove(), " "), words);
        }
    }

    private void notified(String change, String path) {
        if (!change.equals("CHILDREN")) {
            data.remove(path);
            missing.remove(path);
        }
        if (change.equals("CHILDREN") || change.equals("DELETED")) {
            children.remove(path);
        }
    }

    private void answered(List<String> request, List<String> answer) {
        boolean ok = answer.getFirst().equals(TreeScript.OK);
        boolean watches = request.size() > 2 && request.get(2).equals("watch");
        switch (request.getFirst()) {
            case "exists", "get" -> {
                if (watches && ok) {
                    data.add(request.get(1));
                } else if (watches && request.getFirst().equals("exists")) {
                    missing.add(request.get(1));
                }
            }
            case "list" -> {
                if (watches && ok) {
                    children.add(request.get(1));
                }
                if (request.size() > 3 && request.get(1).equals(lock)) {
                    competed(ok && answer.size() > 2 ? answer.get(2) : TreeScript.NONE);
                }
            }
            case "watch" -> (request.get(2).equals("RECURSIVE") ? recursive : persistent).add(request.get(1));
            default -> {}
        }
    }

    /** The nodes that compete for the lock. */
    private void competed(String names) {
        List<String> all = names.equals(TreeScript.NONE) ? List.of() : TreeScript.words(names, ",");
        own = all.stream().filter(each -> each.startsWith(prefix(session))).findFirst().orElse("");
        holds = !own.isEmpty() && TreeScript.lowest(all).equals(own);
        if (own.isEmpty()) {
            forgetLock(); // the connection broke before the node was created
        }
    }
}
