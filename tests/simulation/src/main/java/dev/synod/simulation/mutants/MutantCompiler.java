package dev.synod.simulation.mutants;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.tools.DiagnosticCollector;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.JavaFileObject.Kind;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Compiles the source files that mutants change, in memory, against the classes of this process. */
final class MutantCompiler {
    /** The only annotation in the sources that is not on the class path of the simulator. */
    private static final Source NULLABLE = new Source("org/jspecify/annotations/Nullable.java", """
            package org.jspecify.annotations;

            @java.lang.annotation.Target(java.lang.annotation.ElementType.TYPE_USE)
            public @interface Nullable {}
            """);

    private MutantCompiler() {}

    /**
     * Returns the classes of the changed files by name.
     *
     * @param mutants each must change other files
     * @throws IllegalArgumentException if a change does not fit the sources, or does not compile
     */
    static Map<String, byte[]> compile(List<Mutant> mutants) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IllegalStateException("planting a bug needs a JDK; this Java has no compiler");
        }
        DiagnosticCollector<JavaFileObject> problems = new DiagnosticCollector<>();
        try (Output output = new Output(compiler.getStandardFileManager(problems, null, null))) {
            List<String> options = List.of("-proc:none", "-nowarn", "-Xlint:none", "-g", "-classpath",
                    System.getProperty("java.class.path"));
            if (!compiler.getTask(null, output, problems, options, null, sources(mutants)).call()) {
                throw new IllegalArgumentException(
                        names(mutants) + " does not compile: "
                                + problems.getDiagnostics());
            }
            return output.classes();
        } catch (IOException e) {
            throw new UncheckedIOException(names(mutants) + " cannot be compiled", e);
        }
    }

    private static String names(List<Mutant> mutants) {
        return mutants.stream().map(mutant -> mutant.name() + MutantCatalogue.ENDING)
                .collect(Collectors.joining(", "));
    }

    private static List<Source> sources(List<Mutant> mutants) throws IOException {
        List<Source> sources = new ArrayList<>(List.of(NULLABLE));
        for (Mutant mutant : mutants) {
            changedFiles(mutant)
                    .forEach((file, lines) -> sources.add(new Source(file, String.join("\n", lines))));
        }
        return sources;
    }

    private static Map<String, List<String>> changedFiles(Mutant mutant) throws IOException {
        Map<String, List<String>> files = new TreeMap<>();
        for (Edit edit : mutant.edits()) {
            Path path = MutantCatalogue.tree().resolve(edit.file());
            List<String> lines = files.containsKey(edit.file())
                    ? files.get(edit.file())
                    : Files.readAllLines(path);
            try {
                files.put(edit.file(), edit.applyTo(lines));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        mutant.name() + MutantCatalogue.ENDING + " no longer applies: " + e.getMessage(), e);
            }
        }
        return files;
    }

    /** A source file in memory. */
    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(String file, String text) {
            super(URI.create("mutant:/" + file), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }

    /** Keeps the compiled classes in memory. */
    private static final class Output extends ForwardingJavaFileManager<JavaFileManager> {
        private final Map<String, ByteArrayOutputStream> written = new TreeMap<>();

        Output(JavaFileManager manager) {
            super(manager);
        }

        Map<String, byte[]> classes() {
            Map<String, byte[]> classes = new TreeMap<>();
            written.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
            return classes;
        }

        @Override
        public JavaFileObject getJavaFileForOutput(Location location, String name, Kind kind,
                FileObject sibling) {
            return new SimpleJavaFileObject(URI.create("mutant:/" + name), kind) {
                @Override
                public OutputStream openOutputStream() {
                    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                    written.put(name, bytes);
                    return bytes;
                }
            };
        }
    }
}
