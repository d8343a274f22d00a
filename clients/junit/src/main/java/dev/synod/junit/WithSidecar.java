package dev.synod.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives the tests of a class a real sidecar, as a parameter of the type {@link TestSidecar}. In a test of
 * Spring, it also sets the property {@code synod.endpoint}.
 *
 * <p>All classes in a JVM share one sidecar, so values of earlier tests remain. For a new one, call
 * {@link TestSidecar#start}. After each test, the clients that it has created are closed by force.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SidecarExtension.class)
public @interface WithSidecar {}
