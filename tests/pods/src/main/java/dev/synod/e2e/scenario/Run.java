package dev.synod.e2e.scenario;

import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import dev.synod.e2e.kubernetes.Figures;
import dev.synod.e2e.kubernetes.Progress;
import dev.synod.e2e.kubernetes.Scenario;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs scenarios for tests/pods/run. The scenarios of a class run one after the other. Classes run in
 * parallel unless they require to run alone, because scenarios mostly wait.
 */
public final class Run implements TestExecutionListener {
    /** The pods of more classes may not fit on the node. */
    private static final int SIDE_BY_SIDE_MAX = 6;
    private static final String PARALLEL = "junit.jupiter.execution.parallel.";

    private final boolean own;
    private final Map<String, Long> began = new ConcurrentHashMap<>();
    private int passed;
    private int failed;
    private int skipped;

    /** @param own whether nobody else uses the node; then every scenario must be able to run */
    Run(boolean own) {
        this.own = own;
    }

    /**
     * Runs the scenarios whose class or name contains one of the given texts, or all of them.
     *
     * @param arguments the texts, or none
     */
    public static void main(String[] arguments) {
        // Without idle time, the calls of operators to members time out, and no cluster gets ready.
        int lanes = Math.min(Runtime.getRuntime().availableProcessors(), SIDE_BY_SIDE_MAX);
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .configurationParameter(PARALLEL + "enabled", "true")
                .configurationParameter(PARALLEL + "mode.classes.default", "concurrent")
                // The alternative, a fork-join pool, uses more threads than configured.
                .configurationParameter(PARALLEL + "config.executor-service", "WORKER_THREAD_POOL")
                .configurationParameter(PARALLEL + "config.strategy", "fixed")
                .configurationParameter(PARALLEL + "config.fixed.parallelism", Integer.toString(lanes))
                // The longest classes first, so that they do not run alone at the end.
                .configurationParameter(ClassOrderer.DEFAULT_ORDER_PROPERTY_NAME,
                        ClassOrderer.OrderAnnotation.class.getName())
                .selectors(selectPackage("dev.synod.e2e.scenario"))
                .filters(includeClassNamePatterns(".*Scenario"),
                        (PostDiscoveryFilter) test -> FilterResult.includedIf(
                                !(test.getSource().orElse(null) instanceof MethodSource method)
                                        || isWanted(method, List.of(arguments))),
                        (PostDiscoveryFilter) test -> FilterResult.includedIf(
                                Scenario.FULL || !test.getTags().contains(TestTag.create(Scenario.LONG))))
                .build();
        Run run = new Run(Boolean.getBoolean("synod.e2e.own"));
        LauncherFactory.create().execute(request, run);
        System.out.println();
        System.out.print(Figures.table());
        System.out.println();
        System.out.println(run.verdict());
        System.exit(run.failed > 0 || run.passed == 0 ? 1 : 0);
    }

    /** The numbers of passed, failed and skipped scenarios. */
    synchronized String verdict() {
        return passed + " passed, " + failed + " failed, " + skipped + " skipped";
    }

    private static boolean isWanted(MethodSource method, List<String> texts) {
        String name = method.getClassName() + "." + method.getMethodName();
        return texts.isEmpty() || texts.stream().anyMatch(
                text -> name.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT)));
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        began.put(test.getUniqueId(), System.nanoTime());
        if (test.isTest()) {
            Progress.say("== " + test.getDisplayName());
        }
    }

    @Override
    public synchronized void executionSkipped(TestIdentifier test, String reason) {
        skipped++;
        Progress.say("   skipped " + test.getDisplayName() + ": " + reason);
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        boolean ok = result.getStatus() == TestExecutionResult.Status.SUCCESSFUL;
        if (!test.isTest() && ok) {
            return;
        }
        if (!own && result.getStatus() == TestExecutionResult.Status.ABORTED) { // an assumption failed
            executionSkipped(test,
                    result.getThrowable().map(Throwable::getMessage).orElse("no reason given"));
            return;
        }
        passed += ok ? 1 : 0;
        failed += ok ? 0 : 1;
        Duration took = Duration
                .ofNanos(System.nanoTime() - began.getOrDefault(test.getUniqueId(), System.nanoTime()));
        Progress.say((ok ? "   passed " : "   FAILED ") + test.getDisplayName() + " after "
                + took.toSeconds() + " s");
        result.getThrowable().ifPresent(thrown -> {
            StringWriter text = new StringWriter();
            thrown.printStackTrace(new PrintWriter(text));
            Progress.say(text.toString());
        });
    }
}
