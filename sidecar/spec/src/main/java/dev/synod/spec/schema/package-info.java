/**
 * Purpose: the schema and the rules of a {@code CoordinationCluster}, checked without an API server, so that
 * the operator and {@code synodctl dev} accept what Kubernetes accepts and refuse the rest with the same
 * words. In: a CustomResourceDefinition and an object, as maps, lists and values. Out: the object with its
 * defaults, and its problems. May touch: {@code java.base}, and the parser of durations.
 */
@NullMarked
package dev.synod.spec.schema;

import org.jspecify.annotations.NullMarked;
