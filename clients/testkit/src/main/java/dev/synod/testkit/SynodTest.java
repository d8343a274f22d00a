package dev.synod.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts one cluster for all tests of a class. Tests get it by a parameter of type {@link TestCluster}. This
 * does the same as a {@link SynodExtension} in a static field.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(SynodExtension.class)
public @interface SynodTest {
    /** The number of members: 1 to 3. */
    int members() default 1;

    /**
     * The rules for clients, as for {@link TestCluster#start(int, java.util.List)}; without any, clients may
     * do everything.
     */
    String[] rules() default {};
}
