/**
 * Configures Synod in an application of Spring Boot 4.
 *
 * <p>In: the properties {@code synod.*}, and calls of ShedLock and Spring Integration. Out: beans, leader
 * events, health and metrics. It may use the Java client, {@code dev.synod.shedlock}, Spring, Reactor and
 * Micrometer.
 */
@NullMarked
package dev.synod.spring;

import org.jspecify.annotations.NullMarked;
