package dev.synod.cli.volume;

import dev.synod.admin.output.OutputOption;
import dev.synod.admin.volume.KeyOption;
import dev.synod.storage.Disk;
import dev.synod.storage.ReadOnlyFileDisk;
import dev.synod.storage.VolumeInspection;
import dev.synod.storage.VolumeReport;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Inspects a volume. */
@Command(name = "inspect",
        description = {"Show what a volume contains, and whether a member can start on it.",
            "",
            "The command reads the volume as a member does when it starts, and writes nothing.",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the volume is intact, or belongs to no member yet: a member can start on it",
            "65:the volume is damaged, and its member must be replaced",
            "74:the folder cannot be read",
            "78:the volume is encrypted, and its key is missing"},
        footer = {"", "Examples:",
            "  synodctl volume inspect /var/lib/synod",
            "  synodctl volume inspect ./cluster/member-0 -o yaml"})
class InspectCommand implements Callable<Integer> {
    @Mixin private OutputOption output = new OutputOption();

    @Mixin private KeyOption key = new KeyOption();

    // spotless:off
    @Parameters(paramLabel = "DIR", description = "The folder of the volume.")
    private Path folder = Path.of("");
    // spotless:on

    @Override
    public final Integer call() {
        ReadOnlyFileDisk disk = ReadOnlyFileDisk.at(folder);
        VolumeReport report = report(key.decrypted(disk), disk.holder());
        ReportView view = new ReportView(folder, report);
        output.print(view.tree(), view::text);
        return report.verdict().exitStatus();
    }

    VolumeReport report(Disk disk, @Nullable String holder) {
        return VolumeInspection.inspect(disk, holder);
    }
}
