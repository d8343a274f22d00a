package dev.synod.judges;

import dev.synod.judges.TestResult.Outcome;
import dev.synod.log.LogBackend;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs the tests of one class in this process, and prints a line for each result. */
final class ClassRun implements TestExecutionListener {
    private final PrintStream results;
    private final Map<String, Long> started = new HashMap<>();

    private ClassRun(PrintStream results) {
        this.results = results;
    }

    /**
     * Runs the tests, and ends the process.
     *
     * @param arguments the name of the class, and the methods to run; all if there are none
     */
    public static void main(String[] arguments) {
        LogBackend.install();
        PrintStream results = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        System.setOut(System.err); // what tests print belongs to the log
        Set<String> methods = Stream.of(arguments).skip(1).collect(Collectors.toSet());
        PostDiscoveryFilter wanted = test -> FilterResult.includedIf(methods.isEmpty()
                || !(test.getSource().orElse(null) instanceof MethodSource method)
                || methods.contains(method.getMethodName()));
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(arguments[0])).filters(wanted).build();
        LauncherFactory.create().execute(request, new ClassRun(results));
        System.exit(0); // tests leave threads behind
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        started.put(test.getUniqueId(), System.nanoTime());
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        print(new TestResult(Outcome.SKIPPED, name(test), 0, reason));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Throwable thrown = result.getThrowable().orElse(null);
        Outcome outcome = switch (result.getStatus()) {
            case SUCCESSFUL -> Outcome.PASSED;
            case ABORTED -> Outcome.SKIPPED;
            case FAILED -> Outcome.FAILED;
        };
        if (!test.isTest() && outcome != Outcome.FAILED) {
            return;
        }
        if (thrown != null) {
            thrown.printStackTrace(); // into the log
        }
        long nanos = System.nanoTime() - started.getOrDefault(test.getUniqueId(), System.nanoTime());
        print(new TestResult(outcome, name(test), nanos / 1_000_000,
                thrown == null ? "" : thrown.toString()));
    }

    /** The method, and the last part of the identifier if the method runs several times. */
    private static String name(TestIdentifier test) {
        TestSource source = test.getSource().orElse(null);
        if (!(source instanceof MethodSource method)) {
            return test.getDisplayName();
        }
        String id = test.getUniqueId();
        String part = id.substring(id.lastIndexOf('/') + 1);
        boolean several = part.startsWith("[test-template-invocation:");
        return method.getMethodName() + (several ? "[" + part.replaceAll("\\D", "") + "]" : "");
    }

    private synchronized void print(TestResult result) {
        results.println(result.line());
    }
}
