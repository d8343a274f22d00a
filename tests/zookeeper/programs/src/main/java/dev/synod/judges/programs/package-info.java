/**
 * Published programs that use members of Synod as their ZooKeeper, while leaders are killed.
 *
 * <p>In: the connection string of a running cluster. Out: a line for each check.
 *
 * <p>It may touch the programs, and ZooKeeper's protocol, but no class of Synod.
 */
package dev.synod.judges.programs;
