/**
 * Finds the files of the repository, for tests that read pages, examples or sources.
 *
 * <p>In: the working directory. Out: paths. This package uses only the JDK, and the product does not use it.
 */
@NullMarked
package dev.synod.repository;

import org.jspecify.annotations.NullMarked;
