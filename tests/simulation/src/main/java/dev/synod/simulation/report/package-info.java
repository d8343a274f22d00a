/**
 * Formats the results of runs for people and programs: the trace in columns, the timeline as a page, the
 * table of faults and code paths that occurred, the figures, and JSON.
 *
 * <p>In: trace events, counters and results of runs. Out: text, and whether a batch exercised everything. It
 * touches no files and no clock: the caller passes the times.
 */
@NullMarked
package dev.synod.simulation.report;

import org.jspecify.annotations.NullMarked;
