/**
 * The commands for groups. One of them runs a program for each shard that this client gets.
 *
 * <p>In: names, numbers of shards and programs. Out: groups with their replicas and shards, and child
 * processes that are stopped when their shard moves or is lost.
 *
 * <p>It may touch the client and the published API's stubs, and start processes.
 */
@NullMarked
package dev.synod.cli.group;

import org.jspecify.annotations.NullMarked;
