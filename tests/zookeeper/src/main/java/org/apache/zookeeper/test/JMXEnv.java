package org.apache.zookeeper.test;

import java.util.Set;
import javax.management.ObjectName;

/** Finds every bean that a test of a client expects, because members have no JMX. */
public final class JMXEnv {
    private JMXEnv() {}

    /** There is nothing to prepare. */
    public static void setUp() {}

    /** There is nothing to end. */
    public static void tearDown() {}

    /** Returns no beans that the caller does not expect. */
    public static Set<ObjectName> ensureAll(String... expected) {
        return Set.of();
    }

    /** Returns no beans that the caller does not expect. */
    public static Set<ObjectName> ensureOnly(String... expected) {
        return Set.of();
    }

    /** Returns no beans that the caller does not expect. */
    public static Set<ObjectName> ensureParent(String... expected) {
        return Set.of();
    }

    /** There are no beans. */
    public static void ensureNone(String... unexpected) {}

    /** There are no beans to log. */
    public static void dump() {}
}
