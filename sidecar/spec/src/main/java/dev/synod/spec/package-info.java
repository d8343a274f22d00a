/**
 * The rules of a {@code CoordinationCluster} that the sidecar, the operator and {@code synodctl} must apply
 * in the same way: memory for a size of the state, the flags of settings, access rules and client tokens.
 *
 * <p>It may use only {@code java.base}. Applications do not depend on it.
 */
@NullMarked
package dev.synod.spec;

import org.jspecify.annotations.NullMarked;
