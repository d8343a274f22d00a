package dev.synod.backup;

import dev.synod.admin.backup.EncryptionOptions;
import dev.synod.admin.backup.IncomingBackup;
import dev.synod.admin.backup.PlainTextCheck;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.EmptyArguments;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.failure.Failure;
import dev.synod.admin.output.Output;
import dev.synod.admin.output.Printable;
import dev.synod.admin.port.AdminOptions;
import dev.synod.admin.port.AdminPort;
import dev.synod.admin.volume.KeyOption;
import dev.synod.storage.VolumeKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.logging.LogManager;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Starts {@code synod-backup}. Its exit statuses are those of synodctl. */
@Command(name = "synod-backup", subcommands = RestoreCommand.class, synopsisSubcommandLabel = "COMMAND",
        description = "Keep the backups of a cluster in S3 or in a folder, and restore them.")
public final class Main {
    /** With the value "fields", the report has the form that the operator reads. */
    private static final String REPORT_FORMAT = "SYNOD_REPORT_FORMAT";

    @Spec CommandSpec spec = CommandSpec.create();

    // spotless:off
    @Option(names = {"-h", "--help"}, usageHelp = true, scope = ScopeType.INHERIT,
            description = "Show this help message and exit.")
    boolean help;

    @Option(names = "--report", paramLabel = "FILE", scope = ScopeType.INHERIT,
            description = "Also write the result or the error to this file, as one line.")
    private @Nullable Path report;
    // spotless:on

    private Main() {}

    /** Runs one command and ends the process with its {@link ExitStatus}. */
    public static void main(String[] arguments) {
        Locale.setDefault(Locale.ROOT);
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        LogManager.getLogManager().reset();
        // The JVM has the options of synodctl, which trusts no public certificate authority.
        System.clearProperty("javax.net.ssl.trustStore");
        Main main = new Main();
        CommandLine line = new CommandLine(main).setOut(Output.ofProcess()).setExpandAtFiles(false)
                .setUsageHelpWidth(100).setExecutionStrategy(main::run)
                .setExitCodeExceptionMapper(misuse -> ExitStatus.USAGE.status());
        // In the image, the kernel passes the name of the script as the first argument.
        System.exit(line.execute(
                Arrays.copyOfRange(arguments, Boolean.getBoolean("synod.script") ? 1 : 0, arguments.length)));
    }

    @Command(description = "Store a backup, read it back, and then delete the oldest ones of this cluster.")
    Result create(@Mixin StoreOptions store, @Mixin AdminOptions member, @Mixin EncryptionOptions encryption,
            @Option(names = "--keep", paramLabel = "N", required = true,
                    description = "How many backups remain, including this one.") int keep,
            @Option(names = "--started-empty",
                    description = "Fail if the store has only backups of other clusters.") boolean empty)
            throws IOException {
        if (keep < 1) {
            throw new CommandException(ExitStatus.USAGE, "--keep is " + keep + "; allowed: 1 or more");
        }
        try (Backups backups = store.open(); AdminPort port = member.open()) {
            IncomingBackup backup = new IncomingBackup(port.backup());
            if (empty) {
                backups.refuseToHideOthers(backup.cluster());
            }
            VolumeKeys keys = encryption.keysFor(backup, backups.keys());
            String name = backups.with(keys).add(backup.cluster(), Instant.now(), backup::writeTo);
            Output.note(spec, "stored and verified in %s: %s, %s".formatted(backups, backup,
                    EncryptionOptions.describe(keys)));
            List<String> warnings = new ArrayList<>();
            try {
                backups.conflict().ifPresent(warnings::add);
                backups.prune(name, keep).forEach(old -> Output.note(spec, "deleted " + old));
            } catch (IOException e) {
                // The backup is good. After a failure, each retry would store another one.
                warnings.add("old backups are not deleted: " + failure(e).message());
            }
            return new Result(name, false, warnings);
        }
    }

    @Command(description = "Print the names of the backups, the oldest first.")
    void list(@Mixin StoreOptions store) throws IOException {
        try (Backups backups = store.open()) {
            backups.names().forEach(name -> Output.line(spec, name));
        }
    }

    @Command(description = "Write a backup to standard output, decrypted, for synodctl volume restore.")
    void read(@Mixin StoreOptions store, @Mixin KeyOption volume, @Mixin PlainTextCheck plainText,
            @Parameters(paramLabel = "BACKUP", description = "A name that list prints.") String name)
            throws IOException {
        try (Backups backups = store.open()) {
            VolumeKeys ofVolume = volume.keys();
            backups.with(backups.keys().alsoReading(ofVolume)).read(name, in -> plainText
                    .checked(in, name, backups.keys(), ofVolume)
                    .transferTo(Output.bytes(spec.commandLine())));
        }
    }

    private int run(ParseResult parsed) {
        try {
            EmptyArguments.refuse(parsed);
            int status = new CommandLine.RunLast().execute(parsed);
            if (parsed.asCommandLineList().getLast().getExecutionResult() instanceof Result result) {
                result.warnings().forEach(it -> Output.note(spec, "warning: " + it));
                Output.line(spec, result.text());
                report("fields".equals(System.getenv(REPORT_FORMAT))
                        ? result.fields()
                        : Printable.line(result.text()));
            }
            return status;
        } catch (CommandLine.ExecutionException e) {
            return failed(e.getCause() == null ? e : e.getCause());
        } catch (CommandException | OutOfMemoryError e) {
            return failed(e);
        }
    }

    private int failed(Throwable thrown) {
        Failure failure = failure(thrown);
        if (failure.status() == ExitStatus.SOFTWARE && thrown instanceof Exception bug) {
            Output.trace(spec.commandLine(), bug);
        }
        Output.note(spec, "synod-backup: " + failure.message());
        report(Printable.line(failure.message()));
        return failure.status().status();
    }

    static Failure failure(Throwable thrown) {
        return thrown instanceof OutOfMemoryError
                ? new Failure(ExitStatus.CONFIGURATION,
                        "the backup needs more memory; raise spec.sidecar.stateSize, or the heap")
                : Failure.of(thrown);
    }

    private void report(String text) {
        try {
            if (report != null) {
                Files.writeString(report, text);
            }
        } catch (IOException e) {
            Output.note(spec, "synod-backup: --report cannot be written: " + e);
        }
    }
}
