package dev.synod.simulation.mutants;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Map;

/**
 * Loads Synod's classes once more, with a bug in them: product and simulator are the ones of this process,
 * except for the files that the mutant changes. Only types of the JDK can be shared with the classes outside.
 */
public final class MutantLoader extends ClassLoader {
    private static final String OWN = "dev.synod.";

    private final Map<String, byte[]> changed;

    private MutantLoader(Map<String, byte[]> changed) {
        super(MutantLoader.class.getClassLoader());
        this.changed = changed;
    }

    /**
     * Applies the mutant to the sources and compiles them.
     *
     * @throws IllegalArgumentException if it no longer applies, or does not compile; the message says why
     */
    public static MutantLoader of(Mutant mutant) {
        return new MutantLoader(MutantCompiler.compile(List.of(mutant)));
    }

    /**
     * Creates an instance of the class that has the name of {@code type} and is loaded here.
     *
     * @param type has one constructor
     * @param <T> an interface of the JDK that {@code type} implements
     */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // any other T fails in the caller
    public <T> T create(Class<? extends T> type, Object... arguments) {
        try {
            Constructor<?> constructor = loadClass(type.getName()).getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            return (T) constructor.newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create " + type.getName() + " with a planted bug", e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OWN)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        byte[] bytes = changed.get(name);
        if (bytes == null) {
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                bytes = in.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(name + " cannot be read", e);
            }
        }
        return defineClass(name, bytes, 0, bytes.length);
    }
}
