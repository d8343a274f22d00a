/**
 * Configures Synod in an application of Spring Boot 3.5 or 4.
 *
 * <p>In: the properties {@code synod.*}, and calls of ShedLock and Spring Integration. Out: beans, leader
 * events, health and metrics. It may use the Java client, {@code dev.synod.shedlock}, Spring, Reactor and
 * Micrometer. It is compiled against Spring Boot 3.5, and may use only what is the same in version 4.
 */
@NullMarked
package dev.synod.spring;

import org.jspecify.annotations.NullMarked;
