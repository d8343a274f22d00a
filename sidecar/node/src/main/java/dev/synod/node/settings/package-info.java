/**
 * The settings of a member or agent: one table, and the code that reads and checks flags, variables and
 * files.
 *
 * <p>It turns them into the options of the packages below it, and starts nothing.
 */
@NullMarked
package dev.synod.node.settings;

import org.jspecify.annotations.NullMarked;
