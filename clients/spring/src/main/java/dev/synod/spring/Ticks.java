package dev.synod.spring;

import dev.synod.client.CoordinationException;
import dev.synod.client.Value;
import dev.synod.shedlock.JobRun;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/**
 * Lets only one replica run each tick of a {@code @Scheduled} job. The lock alone does not ensure that,
 * because a short job has ended before a late replica asks for the lock.
 *
 * <p>Each run stores its start. Replicas fire a tick at the same reading of their own clocks, so the
 * difference between these clocks does not matter. Each method has its own key, because methods with
 * different schedules can share a lock.
 */
final class Ticks {
    private static final Logger LOG = LoggerFactory.getLogger(Ticks.class);
    private static final String REACTIVE_SCHEDULER =
            "org.springframework.scheduling.annotation.ScheduledAnnotationReactiveSupport";
    /** How far apart two starts for one tick can be, where the schedule does not say that. */
    private static final Duration SPREAD_MAX = Duration.ofSeconds(30);
    /** A start that is further ahead comes from a wrong clock, which must not suspend the job. */
    private static final Duration AHEAD_MAX = Duration.ofMinutes(5);

    private final JobMethod job;
    /** For each schedule: whether a call at the second time is a later tick than one at the first. */
    private final List<BiPredicate<Instant, Instant>> schedules;
    private volatile Instant ownStart = Instant.MIN;

    Ticks(JobMethod job, StringValueResolver properties) {
        this.job = job;
        schedules = AnnotatedElementUtils
                .getMergedRepeatableAnnotations(job.implementation(), Scheduled.class, Schedules.class)
                .stream().flatMap(scheduled -> parse(scheduled, properties).stream()).toList();
    }

    /** Returns whether Spring's scheduler makes the current call. An {@code @Async} call hides its caller. */
    static boolean isTick(JobMethod job) {
        List<StackFrame> stack =
                StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).walk(Stream::toList);
        for (int i = 1; i < stack.size(); i++) {
            Class<?> caller = stack.get(i).getDeclaringClass().getNestHost();
            if (caller == ScheduledMethodRunnable.class || caller.getName().equals(REACTIVE_SCHEDULER)) {
                // The scheduled method may be another one, which calls this job.
                return job.isSuspending() || isCallOf(job, stack.get(i - 1));
            }
        }
        return job.isAsync();
    }

    private static boolean isCallOf(JobMethod job, StackFrame frame) {
        Class<?> proxy = frame.getDeclaringClass();
        return frame.getMethodName().equals(job.method().getName())
                && (job.type().isAssignableFrom(proxy) || Proxy.isProxyClass(proxy));
    }

    /** Stores the start of a run, or returns false if another replica has run this tick. */
    boolean claim(JobRun run, Instant start) {
        if (schedules.isEmpty()) {
            return true;
        }
        String key = "%s/tick-%08x".formatted(run.lock().name(), job.toString().hashCode());
        try {
            Optional<Instant> last = run.values().get(key).map(found -> Instant.parse(found.value().text()));
            if (last.isPresent() && !last.get().equals(ownStart) && !isDue(last.get(), start)) {
                LOG.debug("the job {} does not start, because another replica has run this tick", job);
                return false;
            }
            run.values().put(key, Value.of(start.toString()));
            ownStart = start;
            return true;
        } catch (CoordinationException | DateTimeParseException failure) {
            throw new LockException("the job %s does not run, because its key %s cannot be updated: %s"
                    .formatted(job, key, failure.getMessage()), failure);
        }
    }

    boolean isDue(Instant last, Instant now) {
        if (last.isAfter(now.plus(AHEAD_MAX))) {
            LOG.warn("""
                    the job {} last started at {}, which is in the future, so a tick may run twice; correct \
                    the clocks of the pods""", job, last);
            return true;
        }
        return schedules.stream().anyMatch(schedule -> schedule.test(last, now));
    }

    private static Optional<BiPredicate<Instant, Instant>> parse(
            Scheduled scheduled, StringValueResolver properties) {
        String cron = resolve(scheduled.cron(), properties);
        if (!cron.isEmpty() && !cron.equals(Scheduled.CRON_DISABLED)) {
            String zone = resolve(scheduled.zone(), properties);
            return Optional.of(new Cron(CronExpression.parse(cron), zone.isEmpty()
                    ? ZoneId.systemDefault()
                    : StringUtils.parseTimeZoneString(zone).toZoneId()));
        }
        var unit = DurationFormat.Unit.fromChronoUnit(scheduled.timeUnit().toChronoUnit());
        return Stream.of(scheduled.fixedRateString(), scheduled.fixedDelayString(),
                String.valueOf(Math.max(scheduled.fixedRate(), scheduled.fixedDelay())))
                .map(text -> resolve(text, properties)).filter(text -> !text.isEmpty())
                .map(text -> DurationFormatterUtils.detectAndParse(text, unit))
                .filter(period -> !period.isNegative()).findFirst().map(Period::new);
    }

    private static String resolve(String text, StringValueResolver properties) {
        return Objects.requireNonNullElse(properties.resolveStringValue(text), "").strip();
    }

    /** A fixed rate or delay, which each replica counts from its own start. */
    private record Period(Duration length) implements BiPredicate<Instant, Instant> {
        @Override
        public boolean test(Instant last, Instant now) {
            Duration passed = Duration.between(last, now);
            return passed.compareTo(length.dividedBy(2)) >= 0 || passed.compareTo(SPREAD_MAX) >= 0;
        }
    }

    private record Cron(CronExpression expression, ZoneId zone) implements BiPredicate<Instant, Instant> {
        @Override
        public boolean test(Instant last, Instant now) {
            return following(now).isAfter(following(last));
        }

        /**
         * Returns the tick after the one to which a call belongs. A scheduler fires early if its clock was
         * set back, so a call in the last quarter of an interval can belong to the coming tick.
         */
        private Instant following(Instant call) {
            Instant coming = next(call);
            Duration left = Duration.between(call, coming);
            boolean isEarly =
                    left.compareTo(SPREAD_MAX) <= 0 && next(call.minus(left.multipliedBy(3))).equals(coming);
            return isEarly ? next(coming) : coming;
        }

        private Instant next(Instant time) {
            ZonedDateTime next = expression.next(time.atZone(zone));
            return next == null ? time.plus(AHEAD_MAX) : next.toInstant(); // a schedule can have no tick
        }
    }
}
