package dev.synod.client;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import org.jspecify.annotations.Nullable;

/** Virtual threads, where Java has them (21 and later). This code is compiled for Java 17. */
final class VirtualThreads {
    private static final @Nullable MethodHandle START = find(MethodHandles.publicLookup()::findStatic,
            "startVirtualThread", MethodType.methodType(Thread.class, Runnable.class));
    private static final @Nullable MethodHandle IS_VIRTUAL =
            find(MethodHandles.publicLookup()::findVirtual, "isVirtual",
                    MethodType.methodType(boolean.class));

    private interface Lookup {
        MethodHandle find(Class<?> in, String name, MethodType type)
                throws NoSuchMethodException, IllegalAccessException;
    }

    private VirtualThreads() {}

    /**
     * Runs {@code task} on a new virtual thread, or on a daemon thread with the given name before Java 21.
     */
    static Thread start(Runnable task, String nameBefore21) {
        if (START != null) {
            try {
                return (Thread) START.invokeExact(task);
            } catch (Throwable failure) {
                throw new IllegalStateException("a virtual thread could not be started", failure);
            }
        }
        Thread thread = new Thread(task, nameBefore21);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Whether the current thread is a virtual one. */
    static boolean isCurrent() {
        try {
            return IS_VIRTUAL != null && (boolean) IS_VIRTUAL.invokeExact(Thread.currentThread());
        } catch (Throwable impossible) {
            throw new IllegalStateException("Thread.isVirtual failed", impossible);
        }
    }

    private static @Nullable MethodHandle find(Lookup lookup, String name, MethodType type) {
        try {
            return lookup.find(Thread.class, name, type);
        } catch (NoSuchMethodException | IllegalAccessException older) {
            return null;
        }
    }
}
