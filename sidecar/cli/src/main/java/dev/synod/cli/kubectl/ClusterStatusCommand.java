package dev.synod.cli.kubectl;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.admin.output.Printable;
import dev.synod.admin.output.Table;
import dev.synod.cli.command.Spans;
import dev.synod.cli.overview.OverviewViews;
import dev.synod.coordination.v1.GetOverviewResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Shows what the operator and Kubernetes report about a cluster. */
@Command(name = "status",
        description = {"Show the state of a cluster, its members, and what needs attention.",
            "",
            """
                    In the namespace of a team, it first shows the binding, with the jobs and groups that \
                    are in trouble. If you may not read the cluster, it shows only the binding, and the exit \
                    status says whether that is ready.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the cluster is ready", "1:the cluster is not ready, or does not exist"},
        footer = {"", "Examples:",
            "  kubectl synod status",
            "  kubectl synod status -n platform --cluster shared"})
public final class ClusterStatusCommand implements Callable<Integer> {
    /** These conditions are False if all is well. The others are True. */
    private static final Set<String> NORMALLY_FALSE =
            Set.of("Progressing", "Degraded", "Reconciling", "Stalled", "ReconciliationPaused", "Hibernated");
    /** The operator writes the status at least every ten minutes. */
    private static final Duration MAINTAINED = Duration.ofMinutes(15);
    private static final int PROBLEMS_MAX = 10;

    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private ClusterOptions options = new ClusterOptions();

    private final StringBuilder text = new StringBuilder();

    @Override
    public Integer call() {
        ClusterOptions.Selected selected = options.select();
        Binding binding = selected.binding();
        Cluster cluster = selected.cluster();
        if (binding != null) {
            Output.text(spec, BindingStatus.text(binding) + (cluster == null ? "" : "\n"));
        }
        if (cluster == null) {
            return (binding != null && binding.isReady() ? ExitStatus.OK : ExitStatus.NO).status();
        }
        summary(cluster);
        if (!cluster.is("Hibernated")) {
            members(cluster);
        }
        attention(cluster);
        Output.text(spec, text.toString());
        if (cluster.is("Available")) {
            Output.text(spec, work(cluster));
        }
        return (cluster.isReady() && !isOutdated(cluster) ? ExitStatus.OK : ExitStatus.NO).status();
    }

    private void summary(Cluster cluster) {
        Json status = cluster.status();
        line("cluster", cluster.toString());
        line("state", state(cluster));
        line("voters", status.text("voters"));
        line("leader", status.text("leader"));
        line("image", status.text("image"));
        String used = status.text("state", "used");
        line("data", used.isEmpty() ? "" : "about " + used + " of " + status.text("state", "size"));
        String backup = status.text("backup", "lastSuccessTime");
        if (!cluster.hasBackups()) {
            line("backup", "spec.backup is not set");
        } else if (!backup.isEmpty()) {
            line("backup", age(backup) + " ago, " + status.text("backup", "lastName"));
        } else if (cluster.object().at("spec", "bootstrap", "restore").equals(Json.NONE)) {
            line("backup", "none yet");
        } else {
            line("backup", "none since the cluster was created or restored; the store may have earlier ones");
        }
    }

    private static String state(Cluster cluster) {
        return switch (cluster.condition("Hibernated").text("reason")) {
            case "Hibernated" -> "hibernated; set spec.hibernate to false to wake it";
            case "Hibernating" -> "stopping for a hibernation";
            case "Waking" -> "waking from a hibernation";
            default -> (cluster.isReady() ? "ready" : "not ready") + ", "
                    + switch (cluster.condition("Available").text("status")) {
                        case "True" -> "a quorum responds";
                        case "False" -> "no quorum";
                        default -> "the quorum is unknown";
                    };
        };
    }

    private void members(Cluster cluster) {
        List<Json> pods = cluster.pods();
        Table table = new Table("pod", "role", "health", "version", "restarts", "age", "node");
        for (Json member : cluster.members()) {
            String name = member.text("name");
            Json pod = Json.find(pods, name, "metadata", "name");
            table.row(name,
                    name.equals(cluster.status().text("leader"))
                            ? "leader"
                            : member.text("role").toLowerCase(Locale.ROOT),
                    member.text("health"), member.text("version"),
                    Cluster.sidecarOf(pod).text("restartCount"),
                    age(pod.text("metadata", "creationTimestamp")), pod.text("spec", "nodeName"));
        }
        text.append('\n').append(table);
    }

    private void attention(Cluster cluster) {
        Map<String, String> notes = new LinkedHashMap<>(); // several conditions often have the same message
        if (cluster.status().list("conditions").isEmpty() || isOutdated(cluster)) {
            notes.put("Status",
                    note("Status", "the operator does not maintain this status; check that it is running"));
        }
        for (Json condition : cluster.status().list("conditions")) {
            String type = condition.text("type");
            String status = condition.text("status");
            String message = condition.text("message");
            if (!status.equals(NORMALLY_FALSE.contains(type) ? "False" : "True") && !message.isEmpty()) {
                notes.putIfAbsent(message,
                        note("%s=%s (%s)".formatted(type, status, condition.text("reason")), message));
            }
        }
        // Slow members often have the same message, and each must be named.
        cluster.members().stream().filter(member -> !member.text("message").isEmpty())
                .forEach(member -> notes.put(member.text("name"),
                        note(member.text("name"), member.text("message"))));
        text.append(notes.isEmpty() ? "" : "\n").append(String.join("", notes.values()));
    }

    /** The stuck work, groups and jobs that need attention. Only members know them, so this needs an exec. */
    private static String work(Cluster cluster) {
        List<String> lines;
        try (var source = new PodSource(cluster, "")) {
            GetOverviewResponse overview = source.read();
            List<String> problems = Stream.concat(
                    overview.getStuckWorkList().stream().map(source.stuckViews()::line),
                    OverviewViews.problems(overview.getGroupsList(), overview.getJobsList()).stream())
                    .toList();
            lines = new ArrayList<>(problems.subList(0, Math.min(problems.size(), PROBLEMS_MAX)));
            if (lines.size() < problems.size() || overview.getMoreGroups() || overview.getMoreJobs()) {
                lines.add("this list is incomplete; see kubectl synod locks, elections, groups and jobs");
            }
        } catch (CommandException e) {
            lines = List.of(Printable.line("groups and jobs were not checked: " + e.getMessage()));
        }
        return lines.isEmpty() ? "" : "\n" + String.join("\n", lines) + "\n";
    }

    private static String note(String subject, String message) {
        return Printable.line(subject + ": " + message) + "\n";
    }

    private void line(String name, String value) {
        text.append("%-8s %s\n".formatted(name, value.isEmpty() ? "-" : Printable.line(value)));
    }

    private static boolean isOutdated(Cluster cluster) {
        return since(cluster.status().text("checkedAt")).compareTo(MAINTAINED) > 0;
    }

    private static String age(String time) {
        return time.isEmpty() ? "" : Spans.rough(since(time));
    }

    /** Zero for a missing time, and for one from a clock that is ahead. */
    private static Duration since(String time) {
        try {
            Duration since = Duration.between(Instant.parse(time), Instant.now());
            return since.isNegative() ? Duration.ZERO : since;
        } catch (DateTimeParseException e) {
            return Duration.ZERO;
        }
    }
}
