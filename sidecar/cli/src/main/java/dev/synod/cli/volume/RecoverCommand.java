package dev.synod.cli.volume;

import dev.synod.admin.volume.Target;
import dev.synod.storage.LostCluster;
import dev.synod.storage.LostCluster.Damage;
import dev.synod.storage.ReadOnlyFileDisk;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Starts a new cluster from a surviving volume. */
@Command(name = "recover",
        description = {"Start a new cluster from one surviving volume, after a permanent loss of quorum.",
            "",
            """
                    The new volume contains everything in the log of the old one, and belongs to the only \
                    voter of a cluster with a new id. If several volumes survived, use the one with the \
                    greatest accepted ballot and, among equals, the greatest last index; synodctl volume \
                    inspect shows both.""",
            "",
            """
                    The old volume is not changed. With --in-place, the new volume replaces it, and the old \
                    files are kept in a hidden folder beside it; if that is interrupted, repeat it with the \
                    same ids.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the new volume was written",
            "64:--yes is missing: the plan was printed, and nothing was written",
            "65:the old volume is in use, damaged or empty",
            "73:the new folder cannot be used",
            "74:the old volume cannot be read by this user",
            "78:the old volume is encrypted, and its key is missing"},
        footer = {"", "Examples:",
            "  synodctl volume recover /mnt/member-2 --into /mnt/new-member",
            "  synodctl volume recover /mnt/member-2 --into /mnt/new-member --yes",
            "  synodctl volume recover /var/lib/synod --in-place --cluster-id ID --member-id ID --yes"})
final class RecoverCommand implements Callable<Integer> {
    @Mixin private Target target = new Target();

    // spotless:off
    @ArgGroup(multiplicity = "1")
    private Destination destination = new Destination();

    @Parameters(paramLabel = "DIR",
            description = "The folder of the surviving volume. It is changed only with --in-place.")
    private Path folder = Path.of("");

    @Option(names = "--salvage",
            description = """
                    Use the intact part of a damaged volume, and accept that the rest is lost. The plan \
                    shows what is lost.""")
    private boolean salvage;
    // spotless:on

    /** The location of the new volume. */
    private static final class Destination {
        // spotless:off
        @Option(names = "--into", paramLabel = "DIR", description = Target.INTO)
        private @Nullable Path into;

        @Option(names = "--in-place",
                description = """
                        Replace the old volume. Requires --cluster-id, so that an interrupted run can be \
                        repeated.""")
        private boolean inPlace;
        // spotless:on
    }

    @Override
    public Integer call() throws Exception {
        Damage damage = salvage ? Damage.SALVAGED : Damage.REFUSED;
        target.requireKey(folder);
        if (destination.inPlace) {
            return target.renew(folder, damage);
        }
        return target.begin(LostCluster.ofVolume(ReadOnlyFileDisk.at(folder), target.keys(), damage),
                destination.into);
    }
}
