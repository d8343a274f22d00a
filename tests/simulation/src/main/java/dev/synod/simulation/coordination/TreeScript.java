package dev.synod.simulation.coordination;

import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeOutput;
import dev.synod.member.tree.TreeRequest;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import java.util.ArrayList;
import java.util.List;

/**
 * The texts in which simulated applications send requests for the tree and read the answers: one request a
 * line, with its words separated by blanks.
 */
final class TreeScript {
    static final String OK = "ok";
    static final String ERROR = "error";
    static final String EVENT = "event";
    static final String HUNG_UP = "closed";
    /** Stands for an empty list. */
    static final String NONE = "-";

    private static final String TOGETHER = " + ";

    private TreeScript() {}

    static List<String> words(String text, String separator) {
        List<String> words = new ArrayList<>();
        int from = 0;
        for (int at = text.indexOf(separator); at >= 0; at = text.indexOf(separator, from)) {
            words.add(text.substring(from, at));
            from = at + separator.length();
        }
        words.add(text.substring(from));
        return words;
    }

    static List<String> lines(String text) {
        return text.isEmpty() ? List.of() : words(text, "\n");
    }

    private static List<String> paths(String list) {
        return list.equals(NONE) ? List.of() : words(list, ",");
    }

    /** The request in a line. */
    static TreeRequest request(String line) {
        List<String> words = words(line, " ");
        return switch (words.getFirst()) {
            case "exists" -> new TreeRequest.Exists(words.get(1), watches(words));
            case "get" -> new TreeRequest.GetData(words.get(1), watches(words));
            case "list" -> new TreeRequest.GetChildren(words.get(1), watches(words));
            case "mine" -> new TreeRequest.GetEphemerals("/");
            case "sync" -> new TreeRequest.Sync("/");
            case "ping" -> new TreeRequest.Settled(ErrorCode.OK, false);
            case "close" -> new TreeRequest.CloseSession();
            case "watch" -> new TreeRequest.AddWatch(words.get(1), TreeRequest.Watch.valueOf(words.get(2)));
            case "again" -> new TreeRequest.SetWatches(Long.parseLong(words.get(1)), paths(words.get(2)),
                    paths(words.get(3)), paths(words.get(4)), paths(words.get(5)), paths(words.get(6)));
            default -> new TreeRequest.Change(
                    words(line, TOGETHER).stream().map(each -> operation(words(each, " "))).toList());
        };
    }

    private static boolean watches(List<String> words) {
        return words.get(2).equals("watch");
    }

    private static TreeOperation operation(List<String> words) {
        String path = words.get(1);
        int number = Integer.parseInt(words.get(2));
        return switch (words.getFirst()) {
            case "create" -> new TreeOperation.Create(path, null, Acls.OPEN, number, number >= 5 ? 1 : -1);
            case "delete" -> new TreeOperation.Delete(path, number);
            case "set" -> new TreeOperation.SetData(path, AppCommands.bytes(words.get(2)), -1);
            case "check" -> new TreeOperation.Check(path, number);
            default -> throw new IllegalArgumentException("no operation: " + words);
        };
    }

    /** Operations of one transaction. */
    static String together(String... operations) {
        return String.join(TOGETHER, operations);
    }

    /** What an application reads. */
    static String text(TreeOutput output) {
        return switch (output) {
            case TreeOutput.Notified n -> EVENT + " " + n.revision() + " " + n.change() + " " + n.path();
            case TreeOutput.HungUp h -> HUNG_UP + " " + h.why();
            case TreeOutput.Control c -> throw new IllegalArgumentException("no client is sent " + c);
            case TreeOutput.Answered a -> switch (a.answer()) {
                case TreeAnswer.Nothing(ErrorCode error) when error != ErrorCode.OK -> error(a, error);
                case TreeAnswer.Changed(TreeOutcome.Failed failed) -> error(a, failed.error());
                case TreeAnswer.OfChildren(List<String> names, var stat) ->
                        OK + " " + a.revision() + " " + (names.isEmpty() ? NONE : String.join(",", names));
                default -> OK + " " + a.revision();
            };
        };
    }

    private static String error(TreeOutput.Answered answered, ErrorCode error) {
        return ERROR + " " + answered.revision() + " " + error;
    }

    /** The name with the lowest number at its end: the node of the application that has the lock. */
    static String lowest(List<String> names) {
        String lowest = "";
        for (String name : names) {
            if (lowest.isEmpty() || number(name) < number(lowest)) {
                lowest = name;
            }
        }
        return lowest;
    }

    /** The number at the end of a sequential name; the highest one for another name. */
    static long number(String name) {
        int dash = name.lastIndexOf('-');
        return dash < 0 ? Long.MAX_VALUE : Long.parseLong(name.substring(dash + 1));
    }
}
