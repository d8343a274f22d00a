package dev.synod.claim;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** A session whose time passes only when a test says so. */
class VirtualSession implements ClaimSession {
    static final long SECOND = 1_000_000_000;

    final RequestWindow window = new RequestWindow(RequestWindow.SPAN_MAX);
    final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueNanos));
    long nowNanos;
    boolean isGuaranteed = true;

    private final List<String> events;

    record Timer(long dueNanos, Runnable task) {}

    VirtualSession(List<String> events) {
        this.events = events;
    }

    static CallError error(String code, String reason) {
        return new CallError(code, reason, "", false, null);
    }

    void pass(int seconds) {
        nowNanos += seconds * SECOND;
        while (!timers.isEmpty() && timers.element().dueNanos <= nowNanos) {
            timers.remove().task.run();
        }
    }

    @Override
    public RequestWindow window() {
        return window;
    }

    @Override
    public long callNanos() {
        return 5 * SECOND;
    }

    @Override
    public long ttlNanos() {
        return 10 * SECOND;
    }

    @Override
    public boolean acceptsGrants() {
        return isGuaranteed;
    }

    @Override
    public void giveUp(CallError refusal) {
        events.add("given up");
    }

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public long random() {
        return 0;
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        var timer = new Timer(nowNanos + delayNanos, task);
        timers.add(timer);
        return () -> timers.remove(timer);
    }
}
