package dev.synod.spring;

import dev.synod.client.Coordination;
import dev.synod.client.Leadership;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Takes part in one election for each of {@code synod.leader.roles} while the application runs, and publishes
 * the {@code OnGrantedEvent} and {@code OnRevokedEvent} of Spring Integration. All methods may be called on
 * any thread.
 */
public final class SynodLeaders implements SmartLifecycle {
    /** Starts after the web server, and stops before it. */
    private static final int PHASE = DEFAULT_PHASE - 1000;

    private final Map<String, Role> roles = new LinkedHashMap<>();
    private volatile boolean running;

    SynodLeaders(Coordination coordination, List<String> names, ApplicationEventPublisher events) {
        names.forEach(name -> roles.put(name, new Role(coordination, name, events)));
    }

    /**
     * Returns the leadership of a role, with its fencing token, if this application leads and that is
     * guaranteed. Outside a listener of {@code OnGrantedEvent}, the caller may now work for one TTL: a
     * shutdown does not hand the leadership over within that time.
     *
     * @throws IllegalArgumentException if the role is not one of {@code synod.leader.roles}
     */
    public Optional<Leadership> leadership(String role) {
        Role found = roles.get(role);
        if (found == null) {
            throw new IllegalArgumentException(
                    "the role %s is not one of %s; add it to synod.leader.roles".formatted(role, roles()));
        }
        return found.leadership();
    }

    /** As {@link #leadership}, for a caller that starts no work. */
    boolean leads(String role) {
        Role found = roles.get(role);
        return found != null && found.leads();
    }

    List<String> roles() {
        return List.copyOf(roles.keySet());
    }

    @Override
    public void start() {
        running = true;
        roles.values().forEach(Role::start);
    }

    /** Resigns from all roles, without waiting. */
    @Override
    public void stop() {
        stop(() -> {});
    }

    /**
     * Resigns from all roles, and runs {@code done} when the listeners have returned. No other leader is
     * elected before that, even if Spring stops waiting.
     */
    @Override
    public void stop(Runnable done) {
        running = false;
        CompletableFuture.allOf(roles.values().stream().map(Role::stop).toArray(CompletableFuture<?>[]::new))
                .whenComplete((nothing, failure) -> done.run());
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
