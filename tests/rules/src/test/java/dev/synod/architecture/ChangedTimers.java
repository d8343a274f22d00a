package dev.synod.architecture;

import dev.synod.member.Member;
import dev.synod.paxos.Options;
import dev.synod.repository.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Runs tests of the modules paxos and member while one timer has another value. It loads its own copy of
 * their classes, in which each timer passes its result through {@link #scaled}.
 */
public final class ChangedTimers extends URLClassLoader {
    static final List<String> CLASSES = List.of("dev.synod.paxos.Timers", "dev.synod.member.MemberTimers");
    private static final ScopedValue<Map<String, Double>> FACTORS = ScopedValue.newInstance();

    ChangedTimers() throws IOException {
        super(new URL[] {testClassesBeside(Options.class), testClassesBeside(Member.class)},
                ChangedTimers.class.getClassLoader());
    }

    /** Maven has built them before this module, beside the jar or the folder of the main classes. */
    private static URL testClassesBeside(Class<?> main) throws IOException {
        String location = main.getProtectionDomain().getCodeSource().getLocation().toString();
        return Path.of(URI.create(location)).resolveSibling("test-classes").toUri().toURL();
    }

    /** The changed classes call this method. */
    public static long scaled(long nanos, String timer) {
        Double factor = FACTORS.get().get(timer);
        return factor == null ? nanos : (long) (nanos * factor);
    }

    /**
     * Whether a test passes if the timers have these factors.
     *
     * @param test a script of paxos, or a class of member that has only methods with {@code @Test}
     */
    boolean passes(String test, Map<String, Double> factors) throws Exception {
        try {
            return ScopedValue.where(FACTORS, factors)
                    .<Boolean, Exception>call(() -> test.endsWith("Test") ? runClass(test) : runScript(test));
        } catch (InvocationTargetException e) {
            if (factors.isEmpty() || !(e.getCause() instanceof AssertionError)) {
                throw e;
            }
            return false;
        }
    }

    private boolean runScript(String name) throws IOException, ReflectiveOperationException {
        String recorded = Files.readString(
                Repository.path("sidecar/paxos/src/test/resources/scripts/" + name + ".txt"));
        Class<?> script = loadClass("dev.synod.paxos.Script");
        Constructor<?> constructor = script.getDeclaredConstructor(String.class);
        constructor.setAccessible(true);
        Method run = script.getDeclaredMethod("run");
        run.setAccessible(true);
        return recorded.equals(run.invoke(constructor.newInstance(recorded)));
    }

    private boolean runClass(String name) throws ReflectiveOperationException {
        Class<?> tests = loadClass("dev.synod.member." + name);
        Constructor<?> constructor = tests.getDeclaredConstructor();
        constructor.setAccessible(true);
        for (Method method : tests.getDeclaredMethods()) {
            if (method.isAnnotationPresent(Test.class)) {
                method.setAccessible(true);
                method.invoke(constructor.newInstance());
            }
        }
        return true;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("dev.synod.") || name.equals(ChangedTimers.class.getName())) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : copyOf(name);
        }
    }

    private Class<?> copyOf(String name) throws ClassNotFoundException {
        URL location = getResource(name.replace('.', '/') + ".class");
        if (location == null) {
            throw new ClassNotFoundException(name + " is not compiled; run Maven with -am");
        }
        // After getResourceAsStream, closing this loader would close a jar that other tests are reading.
        try (InputStream file = location.openStream()) {
            byte[] bytes = CLASSES.contains(name) ? withScaling(file.readAllBytes()) : file.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static byte[] withScaling(byte[] original) {
        ClassTransform eachMethod = (type, element) -> {
            if (element instanceof MethodModel method) {
                String timer = method.methodName().stringValue();
                type.transformMethod(method,
                        MethodTransform.transformingCode((code, step) -> addScaling(code, step, timer)));
            } else {
                type.with(element);
            }
        };
        return ClassFile.of().transformClass(ClassFile.of().parse(original), eachMethod);
    }

    private static void addScaling(CodeBuilder code, CodeElement step, String timer) {
        if (step instanceof ReturnInstruction end && end.opcode() == Opcode.LRETURN) {
            code.loadConstant(timer).invokestatic(ClassDesc.of(ChangedTimers.class.getName()), "scaled",
                    MethodTypeDesc.of(ConstantDescs.CD_long, ConstantDescs.CD_long, ConstantDescs.CD_String));
        }
        code.with(step);
    }
}
