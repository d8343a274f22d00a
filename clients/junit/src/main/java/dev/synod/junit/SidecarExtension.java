package dev.synod.junit;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * The extension behind {@link WithSidecar}. It does not stop the sidecar, because Spring closes its contexts
 * after JUnit has ended, and their clients would wait for it.
 */
final class SidecarExtension implements ParameterResolver, BeforeEachCallback, AfterEachCallback {
    @Override
    public void beforeEach(ExtensionContext context) {
        TestSidecar.beginTest();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        TestSidecar.endTest();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestSidecar.class;
    }

    @Override
    public TestSidecar resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return TestSidecar.shared();
    }
}
