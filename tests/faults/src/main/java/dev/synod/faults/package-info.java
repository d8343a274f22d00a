/**
 * Runs members and agents as processes under random faults, and checks what their applications saw.
 *
 * <p>In: a distribution, a duration and a seed. Out: the faults, the operations and the result of each check.
 * May touch: the workload, the judge, and the processes and packet filter of its own namespaces.
 */
@NullMarked
package dev.synod.faults;

import org.jspecify.annotations.NullMarked;
