package dev.synod.spec.inject;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The {@code preStop} hook with which a container waits at its agent for the runs of jobs. Most servers drop
 * their requests at TERM, which a kubelet sends only after the hook. A container can have only one, so the
 * agent also takes over a sleep.
 */
public final class FinishHook {
    static final int PORT = 7_406;

    private static final String PATH = "/synod/finish";
    private static final Pattern WITH_SLEEP = Pattern.compile(PATH + "/(\\d{1,3})\\b");
    private static final Pattern SLEEP_COMMAND =
            Pattern.compile("(?:(?:\\S*/)?(?:ba)?sh -c )?(?:\\S*/)?sleep (\\d{1,3})s?;?\\s*");

    private FinishHook() {}

    /** The least time that a hook with this path or request waits. */
    public static int sleepSeconds(String request) {
        Matcher sleep = WITH_SLEEP.matcher(request);
        return sleep.find() ? Integer.parseInt(sleep.group(1)) : 0;
    }

    /** Gives a container the hook, and returns false if it keeps its own. */
    static boolean add(Object container) {
        Map<String, Object> lifecycle = Fields.createdObject(Fields.object(container), "lifecycle");
        Map<String, Object> own = Fields.object(lifecycle, "preStop");
        Matcher sleep = sleep(own);
        if (!own.isEmpty() && !sleep.matches()) {
            return false;
        }
        lifecycle.put("preStop", Fields.of("httpGet",
                Fields.of("path", own.isEmpty() ? PATH : PATH + "/" + sleep.group(1), "port", PORT)));
        return true;
    }

    /** Whether a container has the hook. */
    static boolean isIn(Object container) {
        return Fields.text(Fields.object(container, "lifecycle", "preStop", "httpGet"), "path")
                .startsWith(PATH);
    }

    /** The seconds for which the hook of a container sleeps; 0 if that is unknown. */
    static int sleepOf(Object container) {
        Map<String, Object> hook = Fields.object(container, "lifecycle", "preStop");
        Matcher sleep = sleep(hook);
        return sleep.matches()
                ? Integer.parseInt(sleep.group(1))
                : sleepSeconds(Fields.text(hook.get("httpGet"), "path"));
    }

    private static Matcher sleep(Map<String, Object> hook) {
        return SLEEP_COMMAND.matcher(hook.containsKey("sleep")
                ? "sleep " + Fields.text(hook.get("sleep"), "seconds")
                : Fields.list(hook.get("exec"), "command").stream().map(String::valueOf)
                        .collect(Collectors.joining(" ")));
    }

    /** Removes the hook, and gives the container its sleep back. */
    static void remove(Object container) {
        Map<String, Object> lifecycle = Fields.object(container, "lifecycle");
        String path = Fields.text(Fields.object(lifecycle, "preStop", "httpGet"), "path");
        if (WITH_SLEEP.matcher(path).matches()) {
            lifecycle.put("preStop", Fields.of("sleep", Fields.of("seconds", sleepSeconds(path))));
        } else if (path.equals(PATH)) {
            lifecycle.remove("preStop");
            Fields.object(container).remove("lifecycle", Map.of());
        }
    }
}
