/**
 * Formats results: as tables for people, and as JSON and YAML for programs.
 *
 * <p>In: trees of maps, lists, strings, numbers and booleans, and rows of cells. Out: text. JSON and YAML
 * have the same fields, which are stable.
 *
 * <p>It may touch the libraries for JSON and YAML. Of Synod, it uses only exceptions.
 */
@NullMarked
package dev.synod.admin.output;

import org.jspecify.annotations.NullMarked;
