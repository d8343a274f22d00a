/**
 * Trains the AOT caches of the folder distribution, and measures their effect. Not shipped.
 *
 * <p>In: the folder, the number of runs, and the paths of the caches. Out: caches, and measurements on
 * standard output. It may use the launcher and the client.
 */
@NullMarked
package dev.synod.image;

import org.jspecify.annotations.NullMarked;
