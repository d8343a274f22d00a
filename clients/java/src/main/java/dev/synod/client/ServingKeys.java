package dev.synod.client;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The registrations of one client that end when the JVM begins to shut down. Any thread may use it. */
final class ServingKeys {
    private final Set<Registration> all = new HashSet<>();
    private @Nullable ExitHook hook;

    synchronized void add(Registration registration) {
        if (hook == null) {
            hook = new ExitHook("registrations", () -> copy().stream().map(Registration::release).toList()
                    .forEach(CompletableFuture::join));
        }
        all.add(registration);
    }

    synchronized void remove(Registration registration) {
        if (all.remove(registration) && all.isEmpty()) {
            clear();
        }
    }

    synchronized void clear() {
        all.clear();
        if (hook != null) {
            hook.remove();
            hook = null;
        }
    }

    private synchronized List<Registration> copy() {
        return List.copyOf(all);
    }
}
