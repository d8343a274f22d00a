/**
 * The commands of {@code kubectl synod}.
 *
 * <p>In: what {@code kubectl} prints. Out: tables, annotations that request something from the operator, and
 * a support bundle.
 *
 * <p>It reaches Kubernetes only through the program {@code kubectl}, so the user's permissions apply.
 */
@NullMarked
package dev.synod.cli.kubectl;

import org.jspecify.annotations.NullMarked;
