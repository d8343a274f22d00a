/**
 * Links between members that tests can cut and restore. Tests of Synod itself use them too.
 *
 * <p>In: connections of members, on loopback. Out: the same bytes, or none while a link is cut. This package
 * does not interpret the bytes, and may use only {@code java.base}.
 */
@NullMarked
package dev.synod.testkit.link;

import org.jspecify.annotations.NullMarked;
