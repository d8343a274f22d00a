/**
 * Tests of the rules for the folders of this repository.
 *
 * <p>In: the compiled classes of every layer and the source tree. Out: one line for each violation, with the
 * class, what it uses, and why that is not allowed. {@link dev.synod.architecture.Layer} lists the layers and
 * their allowed dependencies, {@link dev.synod.architecture.Bans} the calls that no deterministic code may
 * make; a new rule is one new line there. May read every layer; nothing depends on it.
 */
@NullMarked
package dev.synod.architecture;

import org.jspecify.annotations.NullMarked;
