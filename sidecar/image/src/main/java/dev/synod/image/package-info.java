/**
 * Trains the AOT caches of the folder distribution. Not shipped.
 *
 * <p>In: the folder and the paths of the caches. Out: the caches. It may use the launcher and the client.
 */
@NullMarked
package dev.synod.image;

import org.jspecify.annotations.NullMarked;
