/**
 * A real sidecar for tests, in a process of its own.
 *
 * <p>In: the program {@code synodctl}. Out: its addresses, for JUnit and for the test contexts of Spring. It
 * may use the Java client; JUnit and Spring are optional.
 */
@NullMarked
package dev.synod.junit;

import org.jspecify.annotations.NullMarked;
