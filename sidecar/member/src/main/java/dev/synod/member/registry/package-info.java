/**
 * The registration of parts. It lies above {@code dev.synod.member} and above the package of each part, so
 * that the member depends on none of them.
 */
@NullMarked
package dev.synod.member.registry;

import org.jspecify.annotations.NullMarked;
