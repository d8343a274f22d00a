package dev.synod.node;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import java.lang.management.ManagementFactory;
import java.util.function.BooleanSupplier;

/**
 * Refuses a JVM that can corrupt data silently. On JDK 25 the C2 compiler can write wrong bytes into arrays
 * when compact object headers are on (JDK-8380060). The sidecar uses only C1 by default, so this affects only
 * processes with changed JVM options.
 */
final class JvmCheck {
    /** The first JDK release that is not affected. */
    private static final int FIXED_IN = 27;

    /** The JVM includes this word in its description if C1 is its only compiler. */
    private static final String C1_ALONE = "emulated-client";

    private static final String INFO = System.getProperty("java.vm.info", "");

    private JvmCheck() {}

    /** Whether the current JVM uses the C2 compiler. */
    static boolean hasC2() {
        return hasC2(INFO);
    }

    private static boolean hasC2(String info) {
        return !info.contains(C1_ALONE) && !info.startsWith("interpreted");
    }

    /**
     * Checks the current JVM.
     *
     * @throws StartException if it can corrupt data; the message names the options to change
     */
    static void check() throws StartException {
        check(Runtime.version().feature(), INFO, JvmCheck::compactHeaders);
    }

    /** Calls {@code compactHeaders} only if C2 is enabled, because the call is slow. */
    static void check(int feature, String info, BooleanSupplier compactHeaders) throws StartException {
        if (feature >= FIXED_IN || !hasC2(info) || !compactHeaders.getAsBoolean()) {
            return;
        }
        throw new StartException(ExitCode.USAGE, """
                the JVM runs with compact object headers and the C2 compiler, which together can corrupt \
                data on JDK %d (JDK-8380060): remove -XX:TieredStopAtLevel or -XX:-TieredCompilation from \
                SYNOD_JAVA_OPTIONS, JDK_JAVA_OPTIONS and _JAVA_OPTIONS, or add \
                -XX:-UseCompactObjectHeaders there; --optimizing-compiler turns C2 on safely"""
                .formatted(feature));
    }

    private static boolean compactHeaders() {
        return Boolean.parseBoolean(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("UseCompactObjectHeaders").getValue());
    }
}
