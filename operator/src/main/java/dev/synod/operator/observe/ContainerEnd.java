package dev.synod.operator.observe;

import dev.synod.spec.JvmNotices;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes how a container ended: its exit status, and its last message. */
final class ContainerEnd {
    /** The exit status of a sidecar that does not support the level of the cluster. */
    static final int TOO_OLD = 76;

    private static final int MESSAGE_MAX = 300;
    private static final int SIGNAL = 128;

    /**
     * Meaning of the sidecar's exit statuses, as in docs/operate/configuration.md, and what to do on
     * Kubernetes.
     */
    private static final Map<Integer, String> SIDECAR = Map.of(
            3, "memory ran out; raise spec.sidecar.stateSize",
            64, "it refuses a setting; use an image of the operator's release or of the previous one",
            65, "it cannot read its volume; replace the member",
            69, "another container of the pod listens on one of its ports; change spec.sidecar.ports",
            70, "this is a bug; report it with the log",
            73, "it cannot use the folder of its volume; another process uses it, or it is read-only",
            74, "the disk failed or is full; check the volume, or raise spec.storage.size",
            TOO_OLD,
            "the cluster uses formats that this image does not support; use the image of the other members",
            78, "it cannot use its certificates, keys or token; check the Secrets of the cluster");

    private static final Map<Integer, String> SIGNALS = Map.of(
            4, "an instruction that the node's processor does not support",
            6, "it aborted",
            9, "it was killed",
            11, "it accessed invalid memory",
            15, "it was asked to stop");

    /** A line of the sidecar's log, as text or as JSON. */
    private static final Pattern LOGGED = Pattern.compile("\\bmsg(?:=|\":)\"((?:[^\"\\\\]|\\\\.)*)\"");
    private static final Pattern TIME =
            Pattern.compile("^[\\[(]?\\d{4}-\\d\\d-\\d\\d[T ][0-9:.,]+(?:Z|[+-]\\d\\d:?\\d\\d)?[\\])]?\\s*");

    private ContainerEnd() {}

    /** Returns one sentence without its full stop. Ends that differ only in their time have the same text. */
    static String words(String container, ContainerStateTerminated end) {
        int status = end.getExitCode() == null ? 0 : end.getExitCode();
        String why = "OOMKilled".equals(end.getReason())
                ? "it used more memory than its limit allows"
                : container.equals(ObjectReader.SIDECAR) && SIDECAR.containsKey(status)
                        ? SIDECAR.get(status)
                        : SIGNALS.getOrDefault(status - SIGNAL, "");
        String said = lastMessage(end.getMessage() == null ? "" : JvmNotices.removeFrom(end.getMessage()));
        return container + " ended with status " + status + (why.isEmpty() ? "" : ", " + why)
                + (said.isEmpty() ? "" : "; last message: " + said);
    }

    /** The last line of a log that is not part of a stack trace, without its time. */
    private static String lastMessage(String log) {
        List<String> lines =
                log.lines().filter(line -> !line.isBlank() && !Character.isWhitespace(line.charAt(0)))
                        .toList();
        if (lines.isEmpty()) {
            return "";
        }
        String last = lines.getLast();
        Matcher logged = LOGGED.matcher(last);
        String message = logged.find()
                ? logged.group(1).replaceAll("\\\\(.)", "$1")
                : TIME.matcher(last).replaceFirst("").strip();
        return message.length() <= MESSAGE_MAX ? message : message.substring(0, MESSAGE_MAX) + "…";
    }
}
