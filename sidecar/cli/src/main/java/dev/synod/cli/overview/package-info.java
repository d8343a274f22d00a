/**
 * The overview of a cluster for people: its tables, and the live page.
 *
 * <p>In: the answers of {@code OverviewService}. Out: tables, JSON, and a read-only page on loopback.
 *
 * <p>It may touch the published API's stubs and the HTTP server of the JDK. It changes nothing in a cluster.
 */
@NullMarked
package dev.synod.cli.overview;

import org.jspecify.annotations.NullMarked;
