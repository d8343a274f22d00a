/**
 * The scenarios. Each does something to a cluster under load, and at the end checks its history.
 *
 * <p>In: the stage. Out: passed or failed, and a table of measured values. May touch: what the stage offers.
 * They are tests, but are in the main sources because the build must not run them; tests/pods/run does.
 */
@NullMarked
package dev.synod.e2e.scenario;

import org.jspecify.annotations.NullMarked;
