package dev.synod.testkit;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Runs a {@link TestCluster} for tests with JUnit 5.13 and later. In a static field, all tests of the class
 * and of its nested classes share one cluster. In another field, each test gets its own:
 *
 * {@snippet :
 * @RegisterExtension
 * static final SynodExtension synod = SynodExtension.members(3);
 *
 * @Test
 * void onlyOneWorks(TestCluster cluster) { … } // or synod.cluster()
 * }
 *
 * <p>After each test, the extension fails if a member has halted. It then undoes everything that was done to
 * members, so that the next test finds all of them ready. It closes the clients that the test has created by
 * force, which frees their locks. Values stay as they are. At the end, the extension closes the cluster.
 */
public final class SynodExtension
        implements
            BeforeAllCallback,
            BeforeEachCallback,
            AfterEachCallback,
            ParameterResolver {
    private static final String CLUSTER = "cluster";

    private final Namespace namespace = Namespace.create(SynodExtension.class, this);
    private final int size;
    private final List<String> rules;
    private volatile @Nullable TestCluster latest;

    /** Creates the extension for {@link SynodTest}, which has the size. */
    SynodExtension() {
        this(0, List.of());
    }

    private SynodExtension(int size, List<String> rules) {
        this.size = size;
        this.rules = List.copyOf(rules);
    }

    /**
     * Returns an extension for a field with {@code @RegisterExtension}.
     *
     * @param size the number of members, 1 to 3
     * @throws IllegalArgumentException if {@code size} is not 1 to 3
     */
    public static SynodExtension members(int size) {
        TestCluster.checkSize(size);
        return new SynodExtension(size, List.of());
    }

    /**
     * Returns this extension with rules for clients.
     *
     * @param lines the rules, as for {@link TestCluster#start(int, List)}
     */
    public SynodExtension rules(String... lines) {
        return new SynodExtension(size, List.of(lines));
    }

    /**
     * Returns the cluster of the class or of the current test.
     *
     * @throws IllegalStateException if no cluster was started yet
     */
    public TestCluster cluster() {
        TestCluster started = latest;
        if (started == null) {
            throw new IllegalStateException("""
                    no cluster runs yet: JUnit starts it before the class (static field) or before each \
                    test (other field), if the field has @RegisterExtension""");
        }
        return started;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        started(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        started(context).testClients().beginTest();
    }

    /**
     * Returns the cluster of this context or of an outer one, or else a new one, which JUnit closes with this
     * context.
     */
    private TestCluster started(ExtensionContext context) {
        Store store = context.getStore(namespace);
        TestCluster cluster = store.get(CLUSTER, TestCluster.class);
        if (cluster == null) {
            cluster = startedFor(context);
            store.put(CLUSTER, cluster);
        }
        latest = cluster;
        return cluster;
    }

    private TestCluster startedFor(ExtensionContext context) {
        return size > 0
                ? TestCluster.start(size, rules)
                : AnnotationSupport.findAnnotation(context.getRequiredTestClass(), SynodTest.class)
                        .map(wanted -> TestCluster.start(wanted.members(), List.of(wanted.rules())))
                        .orElseGet(() -> TestCluster.start(1));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        TestCluster cluster = context.getStore(namespace).get(CLUSTER, TestCluster.class);
        if (cluster != null) {
            try {
                cluster.check();
                cluster.repair();
            } finally {
                cluster.testClients().endTest();
            }
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return started(context);
    }
}
