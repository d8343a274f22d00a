package dev.synod.cli.kubectl;

import dev.synod.admin.output.Printable;
import java.util.List;
import java.util.Set;

/** Shows what the operator reports in the status of a binding. That needs no right but to read it. */
final class BindingStatus {
    /** These conditions are True if all is well. A binding has the others only while they need attention. */
    private static final Set<String> NORMALLY_TRUE = Set.of("Allowed", "Ready", "WorkHealthy");

    private BindingStatus() {}

    static String text(Binding binding) {
        var text = new StringBuilder();
        text.append(line("binding", binding.namespace() + "/" + binding.object().name()))
                .append(line("uses", binding.clusterNamespace() + "/" + binding.cluster()))
                .append(line("state", binding.isReady() ? "ready" : "not ready"));
        if (!binding.synodNamespace().isEmpty()) {
            text.append(line("names", "in the Synod namespace " + binding.synodNamespace()));
        }
        text.append(line("work", switch (binding.condition("WorkHealthy").text("status")) {
            case "True" -> "no job or group is in trouble";
            case "False" -> "in trouble";
            default -> "unknown; see kubectl synod jobs and groups";
        }));
        List<String> notes = binding.status().list("conditions").stream()
                .filter(it -> NORMALLY_TRUE.contains(it.text("type")) != it.text("status").equals("True"))
                .map(it -> "%s=%s (%s): %s".formatted(it.text("type"), it.text("status"), it.text("reason"),
                        it.text("message")))
                .toList();
        List<String> troubles = binding.status().list("troubles").stream().map(BindingStatus::line).toList();
        return text.append(paragraph(notes)).append(paragraph(troubles)).toString();
    }

    private static String line(Json trouble) {
        String pod = trouble.text("pod");
        return "%s %s: %s since %s%s. Next step: %s".formatted(trouble.text("kind"), trouble.text("name"),
                trouble.text("reason"), trouble.text("since"), pod.isEmpty() ? "" : " in the pod " + pod,
                trouble.text("nextStep"));
    }

    private static String line(String name, String value) {
        return "%-8s %s\n".formatted(name, Printable.line(value));
    }

    private static String paragraph(List<String> lines) {
        return lines.isEmpty()
                ? ""
                : "\n" + String.join("\n", lines.stream().map(Printable::line).toList()) + "\n";
    }
}
