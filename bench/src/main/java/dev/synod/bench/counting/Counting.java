package dev.synod.bench.counting;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds calls of {@link Counts} to methods. The allocations of the JDK count for the code that calls it. */
public final class Counting implements ClassFileTransformer {
    /** {@link Counts} and this class need them, or they are the machinery behind lambdas. */
    private static final List<String> LEFT_OUT = List.of("dev/synod/bench/", "jdk/", "com/sun/",
            "sun/instrument/", "sun/invoke/", "sun/management/", "java/lang/Thread", "java/lang/Object",
            "java/lang/classfile/", "java/lang/constant/", "java/lang/instrument/", "java/lang/invoke/",
            "java/lang/management/", "java/lang/ref/");
    private static final ClassDesc COUNTS = ClassDesc.of(Counts.class.getName());
    private static final MethodTypeDesc TAKES_INT =
            MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_int);
    /** The added code changes no types, and new maps would need classes that are not loaded yet. */
    private static final ClassFile WITH_OLD_MAPS = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);

    /**
     * Starts to count. Each connection to a port on loopback gets the counts since the previous one.
     *
     * @param folder gets a file with the port, whose name is the id of this process
     */
    public static void premain(String folder, Instrumentation jvm)
            throws IOException, UnmodifiableClassException {
        Counts.pays(0); // loads what it needs
        jvm.addTransformer(new Counting(), true);
        jvm.retransformClasses(Arrays.stream(jvm.getAllLoadedClasses()).filter(jvm::isModifiableClass)
                .filter(type -> isCounted(type.getName().replace('.', '/'))).toArray(Class<?>[]::new));
        var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Files.writeString(Path.of(folder, String.valueOf(ProcessHandle.current().pid())),
                String.valueOf(port.getLocalPort()));
        Thread.ofPlatform().name("counts").daemon(true).start(() -> serve(port));
    }

    private static void serve(ServerSocket port) {
        while (true) {
            try (Socket reader = port.accept()) {
                reader.getOutputStream().write(Counts.text().getBytes(StandardCharsets.UTF_8));
                Counts.reset();
            } catch (IOException e) {
                throw new UncheckedIOException("the counts could not be sent", e);
            }
        }
    }

    private static boolean isCounted(String type) {
        return LEFT_OUT.stream().noneMatch(type::startsWith);
    }

    @Override
    public byte @Nullable [] transform(@Nullable ClassLoader loader, @Nullable String name,
            @Nullable Class<?> loaded, @Nullable ProtectionDomain domain, byte[] bytes) {
        Counts.isChangingClass = true;
        try {
            Counts.pays(0);
            return name != null && isCounted(name) ? counted(bytes, loader != null) : null;
        } finally {
            Counts.isChangingClass = false;
        }
    }

    /** @param pays whether allocations count for the methods of this class */
    static byte[] counted(byte[] bytes, boolean pays) {
        ClassModel type = WITH_OLD_MAPS.parse(bytes);
        return WITH_OLD_MAPS.transformClass(type, (changed, part) -> {
            if (part instanceof MethodModel method && !method.methodName().equalsString("<clinit>")) {
                String name = type.thisClass().asInternalName() + "." + method.methodName().stringValue()
                        + method.methodType().stringValue();
                changed.transformMethod(method, (out, element) -> {
                    if (element instanceof CodeModel code) {
                        out.withCode(counted -> copy(code, Counts.add(name), pays, counted));
                    } else {
                        out.with(element);
                    }
                });
            } else {
                changed.with(part);
            }
        });
    }

    private static void copy(CodeModel code, int method, boolean pays, CodeBuilder out) {
        out.loadConstant(method).invokestatic(COUNTS, "runs", TAKES_INT);
        if (pays) {
            out.loadConstant(method).invokestatic(COUNTS, "pays", TAKES_INT);
        }
        for (CodeElement element : code) {
            out.with(element);
            if (pays && element instanceof InvokeInstruction) {
                out.loadConstant(method).invokestatic(COUNTS, "pays", TAKES_INT);
            }
        }
        code.findAttribute(Attributes.stackMapTable())
                .ifPresent(maps -> out.with(StackMapTableAttribute.of(maps.entries())));
    }
}
