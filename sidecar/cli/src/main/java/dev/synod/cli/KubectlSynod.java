package dev.synod.cli;

import dev.synod.admin.output.Output;
import dev.synod.cli.command.Version;
import dev.synod.cli.kubectl.ClusterStatusCommand;
import dev.synod.cli.kubectl.OverviewCommand;
import dev.synod.cli.kubectl.ReportCommand;
import dev.synod.cli.kubectl.RequestCommand;
import dev.synod.cli.kubectl.TeamGroupCommand;
import dev.synod.cli.kubectl.TeamJobCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The top-level command of the plugin for kubectl. */
@Command(name = "kubectl synod",
        description = {"See and operate Synod clusters on Kubernetes, with the permissions of kubectl.",
            "",
            """
                    Each command passes these options on to kubectl: --context, --kubeconfig, --as, \
                    --as-group, --as-uid, --user, --token, --server, --certificate-authority, \
                    --client-certificate, --client-key, --tls-server-name, --insecure-skip-tls-verify, \
                    --request-timeout and --cache-dir. But --cluster names a CoordinationCluster, and not an \
                    entry of the kubeconfig.""",
            ""},
        subcommands = {ClusterStatusCommand.class, OverviewCommand.Locks.class,
            OverviewCommand.Elections.class, OverviewCommand.Jobs.class, TeamJobCommand.class,
            OverviewCommand.Groups.class, TeamGroupCommand.class, OverviewCommand.Ui.class,
            RequestCommand.Backup.class, RequestCommand.Restart.class, RequestCommand.Replace.class,
            ReportCommand.class},
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        preprocessor = CommandFirst.class,
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Examples:",
            "  kubectl synod status",
            "  kubectl synod locks -n platform"})
final class KubectlSynod implements Runnable {
    @Spec CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        Output.help(spec);
    }
}
