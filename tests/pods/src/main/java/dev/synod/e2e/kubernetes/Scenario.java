package dev.synod.e2e.kubernetes;

import dev.synod.e2e.judge.Findings;
import dev.synod.e2e.judge.Moment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;

/**
 * Does something to a cluster while applications use it. At the end, it checks the whole history, and that
 * the operators made no errors.
 */
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(Scenario.OnStage.class)
public abstract class Scenario {
    /** The tag of scenarios that run only with {@code tests/pods/run --full}. */
    public static final String LONG = "long";
    /** Whether this run has the long form. */
    public static final boolean FULL = Boolean.getBoolean("synod.e2e.full");

    private @Nullable Stage stage;
    private @Nullable String current;
    private Moment began = Moment.now();
    private final List<ClusterUnderTest> clusters = new ArrayList<>();

    /** The shared objects of all scenarios in the class. */
    protected Stage stage() {
        if (stage == null) {
            throw new IllegalStateException("the stage is created before the first scenario");
        }
        return stage;
    }

    /** Creates a cluster that is deleted after the last scenario of this class. */
    protected ClusterUnderTest cluster(String name, int voters) {
        return cluster(stage().namespace(), name, voters);
    }

    /** The same in another namespace. */
    protected ClusterUnderTest cluster(String namespace, String name, int voters) {
        ClusterUnderTest cluster = new ClusterUnderTest(stage(), namespace, name, voters);
        clusters.add(cluster);
        return cluster;
    }

    @BeforeAll
    void prepare() {
        Stage shared = stage();
        shared.operator().start();
    }

    @BeforeEach
    void begin(TestInfo info) {
        current = sentence(info.getTestMethod().orElseThrow().getName());
        began = Moment.now();
    }

    /** The name of this scenario as a sentence. */
    static String sentence(String method) {
        return method.replaceAll("([A-Z]|[0-9]+)", " $1").toLowerCase(java.util.Locale.ROOT).strip();
    }

    /** Adds a measured value of this scenario to the table. */
    protected void figure(String what, java.time.Duration time) {
        Figures.add(String.valueOf(current), what, time);
    }

    /** Adds a measured value of this scenario to the table. */
    protected void figure(String what, String figure) {
        Figures.add(String.valueOf(current), what, figure);
    }

    /** Starts to measure the longest time without an acknowledged write, because the cluster is ready now. */
    protected void measureFromHere() {
        began = Moment.now();
    }

    /** Checks the history of a cluster so far. The numbers are those of this scenario. */
    protected Findings judge(ClusterUnderTest cluster) {
        Findings findings = cluster.judge(began);
        findings.figures().forEach(this::figure);
        return findings;
    }

    /** Checks after each scenario that the operators made no errors and logged no faults. */
    @AfterEach
    void checkOperators() {
        stage().operator().requireAlive();
        List<String> found = new ArrayList<>(stage().operator().faults());
        clusters.forEach(cluster -> found.addAll(cluster.unexpected()));
        if (!found.isEmpty()) {
            throw new AssertionError(
                    "errors of operators: " + String.join("\n", found));
        }
    }

    @AfterAll
    void end() {
        clusters.forEach(ClusterUnderTest::close);
    }

    /** The namespaces whose traces are saved besides those of the stage and the clusters. */
    List<String> otherNamespaces() {
        return List.of();
    }

    private void leaveTraces(String method) {
        Path folder = stage().traces().resolve(getClass().getSimpleName() + "." + method);
        Set<String> namespaces = new TreeSet<>(otherNamespaces());
        namespaces.add(stage().namespace());
        clusters.forEach(cluster -> namespaces.add(cluster.namespace()));
        for (String namespace : namespaces) {
            try {
                Traces.leave(stage().client(), namespace, folder.resolve(namespace));
            } catch (Exception e) {
                Progress.say("    cannot save traces of " + namespace + ": " + e);
            }
        }
        Progress.say("    traces in " + folder);
        Progress.say("    the end of the operator's log:\n" + stage().operator().tail(15));
    }

    /** Creates the stage, and saves traces of failed scenarios. */
    static final class OnStage
            implements
                BeforeAllCallback,
                AfterTestExecutionCallback,
                LifecycleMethodExecutionExceptionHandler {
        @Override
        public void beforeAll(ExtensionContext context) {
            Progress.of(context.getRequiredTestClass().getSimpleName().replaceFirst("Scenario$", ""));
            ((Scenario) context.getRequiredTestInstance()).stage = Stage.of(context);
        }

        @Override
        public void afterTestExecution(ExtensionContext context) {
            if (context.getExecutionException().isPresent()) {
                ((Scenario) context.getRequiredTestInstance())
                        .leaveTraces(context.getRequiredTestMethod().getName());
            }
        }

        @Override
        public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure)
                throws Throwable {
            leaveTraces(context, "before-all", failure);
        }

        @Override
        public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure)
                throws Throwable {
            leaveTraces(context, context.getRequiredTestMethod().getName() + ".before", failure);
        }

        @Override
        public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable failure)
                throws Throwable {
            leaveTraces(context, context.getRequiredTestMethod().getName() + ".after", failure);
        }

        private static void leaveTraces(ExtensionContext context, String of, Throwable failure)
                throws Throwable {
            ((Scenario) context.getRequiredTestInstance()).leaveTraces(of);
            throw failure;
        }
    }
}
