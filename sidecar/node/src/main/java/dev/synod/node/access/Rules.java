package dev.synod.node.access;

import dev.synod.state.Limits;
import dev.synod.state.TeamPaths;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The access rules of one file, by client. Immutable. */
final class Rules {
    private static final Logger LOG = LoggerFactory.getLogger(Rules.class);

    static final int LINES_MAX = 10_000;

    private static final String EVERYONE = "*";
    private static final String ALL = "*";
    private static final String USER = "user:";
    private static final Pattern CLIENT = Pattern.compile("(container|agent|user):[^\\s*]+|application|\\*");
    private static final Pattern NAMES =
            Pattern.compile("[A-Za-z0-9._-][A-Za-z0-9._/-]{0," + (Limits.NAME_BYTES_MAX - 1) + "}");
    private static final String PATH = "path:";
    private static final Pattern PATHS = Pattern.compile("/([A-Za-z0-9._/-]{0,190}[A-Za-z0-9._-])?");
    private static final Pattern MODE = Pattern.compile("mode (names|paths) (enforce|audit)");

    /**
     * The key of the rules that allow every client everything. They open a port as if it had no rules, so
     * they do not cross the border of a team.
     */
    private static final String OPENED = "opened";
    private static final Set<Verb> OF_PATHS = Set.of(Verb.READ, Verb.WRITE);

    /** The rules of a process without an access file. */
    static final Rules OPEN = new Rules(new Parser(), Map.of(), Rights.ALL, Rights.ALL);

    private final Parser lines;
    private final Map<Object, Rights> byClient;
    private final Rights ofOthers;
    private final Rights ofUnnamed;

    private Rules(Parser lines, Map<Object, Rights> byClient, Rights ofOthers, Rights ofUnnamed) {
        this.lines = lines;
        this.byClient = byClient;
        this.ofOthers = ofOthers;
        this.ofUnnamed = ofUnnamed;
    }

    /** The file contains an invalid rule. */
    static final class WrongRuleException extends Exception {
        private static final long serialVersionUID = 1;

        WrongRuleException(String message) {
            super(message);
        }
    }

    /** Parses rules. Messages contain {@code name}, the name of the file. */
    static Rules parse(String name, String text) throws WrongRuleException {
        List<String> lines = text.lines().toList();
        if (lines.size() > LINES_MAX) {
            throw new WrongRuleException(
                    "%s has %s lines; allowed: at most %s".formatted(name, lines.size(), LINES_MAX));
        }
        Parser parser = new Parser();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            int comment = line.indexOf('#');
            String rule = (comment < 0 ? line : line.substring(0, comment)).strip();
            if (!rule.isEmpty()) {
                parser.add(name + " line " + (i + 1), rule.split("\\s+"));
            }
        }
        return parser.rules();
    }

    /** Collects the lines of a file. */
    private static final class Parser {
        private final Map<Object, Map<Verb, List<String>>> names = new HashMap<>();
        private final Map<Object, Map<Verb, List<String>>> paths = new HashMap<>();
        /** The modes that the file sets, by their second column. */
        private final Map<String, Mode> modes = new HashMap<>();

        void add(String where, String[] columns) throws WrongRuleException {
            if (columns[0].equals("mode")) {
                addMode(where, columns);
                return;
            }
            if (columns.length != 3) {
                throw new WrongRuleException("""
                        %s has %s columns; a rule has three: CLIENT VERBS NAMES, for example: container:app \
                        read,write default/config/"""
                        .formatted(where, columns.length));
            }
            String client = columns[0];
            boolean isPath = columns[2].startsWith(PATH);
            if (!CLIENT.matcher(client).matches() && !(isPath && client.equals(Caller.ANONYMOUS.name()))) {
                throw new WrongRuleException("""
                        %s: the client is "%s"; allowed: container:NAME, agent:NAME, user:NAME, application, \
                        * for every client that has proved a name, and, with a path, anonymous"""
                        .formatted(where, client));
            }
            String subject = isPath ? path(where, columns) : prefix(where, columns[2]);
            Set<Verb> verbs = verbs(where, columns[1]);
            boolean opens = client.equals(EVERYONE) && (isPath
                    ? subject.equals(PathRights.ROOT) && verbs.containsAll(OF_PATHS)
                    : subject.isEmpty() && verbs.size() == Verb.values().length);
            Map<Verb, List<String>> own = (isPath ? paths : names)
                    .computeIfAbsent(opens ? OPENED : key(where, client), key -> new EnumMap<>(Verb.class));
            for (Verb verb : verbs) {
                own.computeIfAbsent(verb, key -> new ArrayList<>()).add(subject);
            }
        }

        private void addMode(String where, String[] columns) throws WrongRuleException {
            String line = String.join(" ", columns);
            if (!MODE.matcher(line).matches() || modes.containsKey(columns[1])) {
                throw new WrongRuleException("""
                        %s is "%s"; allowed: one line "mode names MODE" and one line "mode paths MODE", \
                        where MODE is enforce or audit"""
                        .formatted(where, line));
            }
            modes.put(columns[1], columns[2].equals("audit") ? Mode.AUDIT : Mode.ENFORCE);
        }

        Rules rules() {
            // Files of the operator have no line for paths unless the spec has one. The administrator must
            // not lose the port by that.
            Object administrator = Caller.APPLICATION.key();
            if (paths.isEmpty() && !modes.containsKey("paths") && Stream.of(Verb.values()).allMatch(
                    verb -> joined(names, List.of(administrator)).getOrDefault(verb, List.of())
                            .contains(""))) {
                List<String> root = List.of(PathRights.ROOT);
                paths.put(administrator, Map.of(Verb.READ, root, Verb.WRITE, root));
            }
            Map<Object, Rights> byClient = new HashMap<>();
            Stream.concat(names.keySet().stream(), paths.keySet().stream()).distinct()
                    .forEach(client -> byClient.put(client, rights(List.of(client, EVERYONE, OPENED))));
            return new Rules(this, Map.copyOf(byClient), rights(List.of(EVERYONE, OPENED)),
                    rights(List.of(Caller.ANONYMOUS.key())));
        }

        /** The sum of the rights of some clients. */
        private Rights rights(List<Object> clients) {
            return new Rights(modeOfNames(), joined(names, clients),
                    new PathRights(modeOfPaths(), joined(paths, clients)), "");
        }

        Mode modeOfNames() {
            return modes.getOrDefault("names", Mode.ENFORCE);
        }

        Mode modeOfPaths() {
            return modes.getOrDefault("paths", modeOfNames());
        }
    }

    private static String prefix(String where, String names) throws WrongRuleException {
        if (!names.equals(ALL) && !NAMES.matcher(names).matches()) {
            throw new WrongRuleException("""
                    %s: the names are "%s"; allowed: * for all names, a path such as path:/orders, and a \
                    prefix such as default/config/, which begins with a namespace, of at most %s characters \
                    of [A-Za-z0-9._/-]"""
                    .formatted(where, names, Limits.NAME_BYTES_MAX));
        }
        return names.equals(ALL) ? "" : names;
    }

    private static String path(String where, String[] columns) throws WrongRuleException {
        String path = columns[2].substring(PATH.length());
        if (!PATHS.matcher(path).matches() || path.contains("//")) {
            throw new WrongRuleException("""
                    %s: the path is "%s"; allowed: / and a path such as /orders/locks, without / at its \
                    end, of at most 192 characters of [A-Za-z0-9._/-]"""
                    .formatted(where, path));
        }
        if (!columns[1].equals(ALL) && !OF_PATHS.containsAll(verbs(where, columns[1]))) {
            throw new WrongRuleException("%s: the verbs are \"%s\"; allowed for a path: read, write and *"
                    .formatted(where, columns[1]));
        }
        return path;
    }

    private static Set<Verb> verbs(String where, String column) throws WrongRuleException {
        if (column.equals(ALL)) {
            return EnumSet.allOf(Verb.class);
        }
        Set<Verb> verbs = EnumSet.noneOf(Verb.class);
        for (String word : column.split(",", -1)) {
            Verb verb = Verb.of(word);
            if (verb == null) {
                throw new WrongRuleException("""
                        %s: there is no verb "%s"; allowed: %s with commas and no spaces between them, and \
                        * for all"""
                        .formatted(where, word,
                                String.join(", ", Arrays.stream(Verb.values()).map(Verb::word).toList())));
            }
            verbs.add(verb);
        }
        return verbs;
    }

    /**
     * Converts a client to its key. The name and the number of a user have the same key. A user that is
     * unknown on this machine can never call.
     */
    private static Object key(String where, String client) {
        if (client.startsWith(USER)) {
            try {
                return FileSystems.getDefault().getUserPrincipalLookupService()
                        .lookupPrincipalByName(client.substring(USER.length()));
            } catch (UserPrincipalNotFoundException e) {
                LOG.warn("{}: this machine has no {}, so the rule has no effect here; use the user's number",
                        where, client);
                return client;
            } catch (IOException | UnsupportedOperationException e) {
                return client;
            }
        }
        return client;
    }

    private static Map<Verb, List<String>> joined(Map<Object, Map<Verb, List<String>>> given,
            List<Object> clients) {
        Map<Verb, List<String>> all = new EnumMap<>(Verb.class);
        for (Object client : clients) {
            given.getOrDefault(client, Map.of())
                    .forEach((verb, names) -> all.computeIfAbsent(verb, key -> new ArrayList<>())
                            .addAll(names));
        }
        return all;
    }

    /** The rights of a client. */
    Rights of(Caller caller) {
        if (!caller.isNamed()) {
            return ofUnnamed;
        }
        @Nullable
        Rights own = byClient.get(caller.key());
        return own == null ? ofOthers : own;
    }

    /** The rights of a team in every mode: its Synod namespace, its nodes, and what rules add. */
    Rights ofTeam(Caller agent, String namespace) {
        List<Object> clients = List.of(agent.key(), EVERYONE);
        Map<Verb, List<String>> names = joined(lines.names, clients);
        Map<Verb, List<String>> paths = joined(lines.paths, clients);
        for (Verb verb : EnumSet.complementOf(EnumSet.of(Verb.ADMINISTER))) {
            names.computeIfAbsent(verb, key -> new ArrayList<>()).add(namespace + '/');
        }
        for (Verb verb : OF_PATHS) {
            paths.computeIfAbsent(verb, key -> new ArrayList<>()).add(TeamPaths.ofTeam(namespace));
        }
        return new Rights(Mode.ENFORCE, names, new PathRights(Mode.ENFORCE, paths), namespace);
    }
}
