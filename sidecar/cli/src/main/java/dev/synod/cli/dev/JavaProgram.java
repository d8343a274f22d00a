package dev.synod.cli.dev;

import dev.synod.spec.SettingFlags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the command that starts a member or an agent: the launcher in the system property
 * {@code synod.sidecar}, the entry point of the image, or this program's class path with options for a small
 * process.
 */
final class JavaProgram {
    private static final Path SHELL = Path.of("/bin/sh");
    private static final String MAIN = "dev.synod.node.Main";

    /**
     * The options of the image that matter without its AOT cache. They keep the process small, and end it
     * when memory runs out.
     */
    static final List<String> FLAGS = List.of(
            "-XX:+UseSerialGC", "-Xms40m", "-Xmx128m", "-Xmn12m", "-XX:SurvivorRatio=4",
            "-XX:MinHeapFreeRatio=10",
            "-XX:MaxHeapFreeRatio=25", "-XX:-ShrinkHeapInSteps", "-Xss512k", "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=64m", "-XX:MaxMetaspaceSize=64m", "-XX:MaxDirectMemorySize=40m",
            "-Dio.netty.maxDirectMemory=33554432",
            "-XX:+UseCompactObjectHeaders", "-XX:-UsePerfData", "-XX:TrimNativeHeapInterval=5000",
            "-XX:ActiveProcessorCount=2", "-XX:+ExitOnOutOfMemoryError",
            "-Dio.netty.leakDetection.samplingInterval=8192", "-Dslf4j.internal.verbosity=WARN",
            "-Dio.netty.allocator.type=pooled", "-Dio.netty.allocator.numDirectArenas=1",
            "-Dio.netty.allocator.numHeapArenas=1", "-Dio.netty.allocator.maxOrder=3",
            "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");

    private JavaProgram() {}

    static ProcessBuilder of(List<String> arguments) {
        String more = System.getenv("SYNOD_MEMBER_JAVA_OPTIONS");
        String launcher = System.getProperty("synod.sidecar");
        List<String> command = new ArrayList<>(deafToKeyboard());
        boolean inImage = SidecarImage.runsThisProgram();
        if (inImage) {
            command.addAll(SidecarImage.ENTRY_POINT);
        } else {
            command.addAll(launcher == null ? ofThisProgram(more) : List.of(launcher));
        }
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("MALLOC_ARENA_MAX", "2");
        // SYNOD_ variables in this environment are for applications and not for the members.
        builder.environment().keySet().removeIf(name -> name.startsWith("SYNOD_"));
        // The launcher of the archive without a runtime needs a JDK.
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        if (inImage && more != null) {
            builder.environment().put("_JAVA_OPTIONS", more);
        } else if (launcher != null && more != null) {
            builder.environment().put("SYNOD_JAVA_OPTIONS", more);
        }
        return builder;
    }

    /**
     * Makes the process ignore Ctrl-C, which reaches all processes of the terminal at the same time. Members
     * and agents must run longer than the application. A signal that is ignored at the start stays ignored,
     * and SIGTERM still ends them. Without a shell this does nothing.
     */
    private static List<String> deafToKeyboard() {
        return Files.isExecutable(SHELL)
                ? List.of(SHELL.toString(), "-c", "trap '' INT; exec \"$@\"", "sh")
                : List.of();
    }

    /** The command without a launcher, which would otherwise set the options and the AOT cache. */
    private static List<String> ofThisProgram(@Nullable String more) {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.addAll(FLAGS);
        if (more != null && !more.isBlank()) {
            command.addAll(List.of(more.strip().split("\\s+")));
        }
        command.add("-cp");
        command.add(System.getProperty("java.class.path", ""));
        command.add(MAIN);
        return command;
    }

    /** Arguments of a member. */
    static List<String> member(Plan plan, MemberPlan member, ClusterFile file, StateFolder state) {
        List<String> arguments = new ArrayList<>(List.of("--volume", state.volume(member).toString()));
        arguments.addAll(SettingFlags.of(file.tuning()));
        arguments.addAll(common(plan.name(), member.name(), member.ports()));
        if (member.dialed() == member.ports().peers()) { // peers find no secret for the proxies of a test
            arguments.add("--owner-only");
        }
        if (!state.isKept()) {
            arguments.add("--run-earlier-times");
        }
        return arguments;
    }

    /** Arguments of an agent that forwards to members. */
    static List<String> agent(String cluster, List<String> peers, Ports ports) {
        List<String> arguments = new ArrayList<>(List.of(
                "--form", "agent", "--members", String.join(",", peers)));
        arguments.addAll(common(cluster, "agent", ports));
        return arguments;
    }

    private static List<String> common(String cluster, String name, Ports ports) {
        List<String> arguments = new ArrayList<>(List.of(
                "--cluster-name", cluster, "--member-name", name, "--insecure-peers"));
        arguments.addAll(ports.arguments());
        return arguments;
    }
}
