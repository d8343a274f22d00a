/**
 * Floods real members with requests that clients can send, and checks that the members withstand them. Not
 * shipped. In: the folder distribution, and names of floods. Out: a table on standard output. May touch:
 * processes that it started, a working folder, loopback, the client, and the stubs of the native API.
 */
@NullMarked
package dev.synod.floods;

import org.jspecify.annotations.NullMarked;
