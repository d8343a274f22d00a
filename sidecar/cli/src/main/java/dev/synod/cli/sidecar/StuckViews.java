package dev.synod.cli.sidecar;

import static java.util.stream.Collectors.joining;

import dev.synod.admin.output.Format;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Printable;
import dev.synod.admin.output.Tree;
import dev.synod.api.ScopedNames;
import dev.synod.cli.command.Notices;
import dev.synod.cli.command.RepeatCommand;
import dev.synod.coordination.v1.ListStuckWorkRequest;
import dev.synod.coordination.v1.StuckWork;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Shows work that does not stop, with the command that frees its hold by force.
 *
 * @param program the words with which the user can start synodctl
 * @param options the options with which it reaches the cluster, each after a space
 */
public record StuckViews(String program, String options) {
    /** For a command of synodctl. The commands that it shows reach the same sidecar. */
    public static StuckViews of(CommandSpec running) {
        var options = new StringBuilder();
        for (String name : List.of("--endpoint", "--token-file")) {
            OptionSpec given = running.commandLine().getParseResult().matchedOption(name);
            if (given != null) {
                options.append(' ').append(name).append('=')
                        .append(RepeatCommand.quoted(given.originalStringValues().getLast()));
            }
        }
        return new StuckViews("synodctl", options.toString());
    }

    /** Reads the wanted work whose name or lock begins with a prefix. */
    public static List<StuckWork> read(SidecarConnection sidecar, String namespace, String prefix,
            Predicate<StuckWork> wanted) {
        var request = ListStuckWorkRequest.newBuilder().setNamespace(namespace).setPrefix(prefix).build();
        return sidecar.overview().listStuckWork(request).getStuckWorkList().stream().filter(wanted).toList();
    }

    /** A paragraph for the end of the details of one name; empty without stuck work. */
    public String text(List<StuckWork> stuck) {
        return stuck.isEmpty() ? "" : stuck.stream().map(this::line).collect(joining("\n", "\n", "\n"));
    }

    /** Prints the lines below a list, on standard error, so that scripts can still read the table. */
    public void explain(CommandSpec running, OutputOption output, List<StuckWork> stuck) {
        if (output.format() == Format.TABLE) {
            stuck.stream().map(this::line).forEach(Notices.of(running));
        }
    }

    /** One line, which ends with the command. */
    public String line(StuckWork work) {
        return Printable.line("""
                %s %s/%s is stuck since %s: its work on %s was told to stop, but still runs. End that \
                process, or force it with: %s""".formatted(subject(work), work.getNamespace(),
                ScopedNames.local(work.getName()), since(work),
                Claims.text(work.getClaimant()), command(work)));
    }

    /** The work for JSON, YAML and the live page. */
    public List<Object> trees(List<StuckWork> stuck) {
        return stuck.stream().<Object>map(work -> new Tree()
                .with("kind", Claims.word(work.getKind(), "KIND_"))
                .with("namespace", work.getNamespace())
                .with("name", work.getName())
                .with("shard", work.getKind() == StuckWork.Kind.KIND_SHARD ? work.getShard() : null)
                .with("claimant", Claims.tree(work.getClaimant()))
                .with("fencingToken", work.getFencingToken())
                .with("since", since(work))
                .with("forceCommand", command(work)).fields()).toList();
    }

    private static String subject(StuckWork work) {
        return work.getKind() == StuckWork.Kind.KIND_SHARD
                ? "shard %s of group".formatted(work.getShard())
                : Claims.word(work.getKind(), "KIND_");
    }

    private static String since(StuckWork work) {
        return Instant.ofEpochSecond(work.getSince().getSeconds()).toString();
    }

    /** The token and the id protect the next holder from a command that is run too late. */
    private String command(StuckWork work) {
        return switch (work.getKind()) {
            case KIND_JOB -> command("job stop", work.getName(), "--force", work);
            case KIND_ELECTION -> command("election resign", work.getName(),
                    "--id=" + RepeatCommand.quoted(work.getClaimant().getOwnerId()), work);
            default -> command("lock break", work.getLock(),
                    "--token=%s --reason=stuck".formatted(work.getFencingToken()), work);
        };
    }

    private String command(String verb, String name, String flags, StuckWork work) {
        String all =
                "%s --namespace=%s%s".formatted(flags, RepeatCommand.quoted(work.getNamespace()), options);
        String word = RepeatCommand.quoted(name);
        return "%s %s %s".formatted(program, verb,
                name.startsWith("-") ? all + " -- " + word : word + " " + all);
    }
}
