package dev.synod.judges;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * A class with tests.
 *
 * @param name its full name
 */
record TestClass(Judge judge, String name) {
    private static final String CLASS = ".class";
    private static final String PYTHON = ".py";

    /** Finds the test classes of a suite, without loading them. */
    static List<TestClass> of(Judge judge, List<Path> classPath) throws IOException {
        Map<String, ClassModel> classes = new TreeMap<>();
        for (Path jar : classPath) {
            if (jar.getFileName().toString().matches(judge.jars)) {
                read(jar, classes);
            }
        }
        List<TestClass> found = new ArrayList<>();
        classes.forEach((name, type) -> {
            if (!name.contains("$") && !type.flags().has(java.lang.reflect.AccessFlag.ABSTRACT)
                    && hasTests(type, classes)) {
                found.add(new TestClass(judge, name.replace('/', '.')));
            }
        });
        return found;
    }

    /** Finds the files with tests of kazoo, which count as classes. */
    static List<TestClass> ofKazoo(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("kazoo").resolve("tests"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> file.startsWith("test_") && file.endsWith(PYTHON)).sorted()
                    .map(file -> new TestClass(Judge.KAZOO,
                            "kazoo.tests." + file.substring(0, file.length() - PYTHON.length())))
                    .toList();
        }
    }

    private static void read(Path jar, Map<String, ClassModel> classes) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            for (JarEntry entry : file.stream().filter(each -> each.getName().endsWith(CLASS)).toList()) {
                try (var in = file.getInputStream(entry)) {
                    ClassModel type = ClassFile.of().parse(in.readAllBytes());
                    classes.put(type.thisClass().asInternalName(), type);
                }
            }
        }
    }

    /** Tests may be inherited from a class of the same jars. */
    private static boolean hasTests(ClassModel type, Map<String, ClassModel> classes) {
        boolean own = type.methods().stream()
                .flatMap(method -> method.findAttribute(Attributes.runtimeVisibleAnnotations()).stream())
                .flatMap(annotations -> annotations.annotations().stream())
                .anyMatch(annotation -> annotation.className().stringValue().startsWith("Lorg/junit/")
                        && annotation.className().stringValue().endsWith("Test;"));
        ClassModel parent =
                type.superclass().map(each -> classes.get(each.asInternalName())).orElse(null);
        return own || parent != null && hasTests(parent, classes);
    }

    String simpleName() {
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
