package dev.synod.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The packages that each package uses. They are read from the sources, because most modules are built after
 * this one.
 */
final class SourceImports {
    private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");

    /** An import, or a qualified name of one of our classes in the code. Group 1 is the package. */
    private static final Pattern USE =
            Pattern.compile("(?m)(?:^import (?:static )?|\\b(?=dev\\.synod\\.))([a-z][a-z0-9_.]*)\\.[A-Z]");

    /** For each package, the packages that it uses, each with one file that does so. */
    private final Map<String, Map<String, String>> uses = new TreeMap<>();

    /** Reads the main sources of all modules. */
    static SourceImports ofAllModules() throws IOException {
        SourceImports imports = new SourceImports();
        for (Path file : SourceTreeTest.javaFiles()) {
            if (file.toString().contains("/src/main/")) {
                imports.add(file.getFileName().toString(), Files.readString(file));
            }
        }
        return imports;
    }

    void add(String file, String source) {
        String code = SourceTreeTest.STRING.matcher(source).replaceAll("");
        Matcher own = PACKAGE.matcher(code);
        if (own.find()) {
            Map<String, String> used = uses.computeIfAbsent(own.group(1), any -> new TreeMap<>());
            USE.matcher(code).results().forEach(use -> used.putIfAbsent(use.group(1), file));
            used.remove(own.group(1));
        }
    }

    /** The packages that {@code root} and the packages below it use, each with one file that does so. */
    Map<String, String> usedBy(String root) {
        Map<String, String> used = new TreeMap<>();
        uses.keySet().stream().filter(name -> isIn(name, root)).map(this::direct).forEach(used::putAll);
        return used;
    }

    /** One shortest cycle for each package that is part of a cycle, by the name of that package. */
    Map<String, String> cycles() {
        Map<String, String> cycles = new TreeMap<>();
        for (String start : uses.keySet()) {
            Map<String, String> paths = new TreeMap<>();
            ArrayDeque<String> open = new ArrayDeque<>(List.of(start));
            while (!open.isEmpty() && !paths.containsKey(start)) {
                String from = open.remove();
                String path = paths.getOrDefault(from, start);
                direct(from).forEach((to, file) -> {
                    if (paths.putIfAbsent(to, path + " (" + file + ") -> " + to) == null) {
                        open.add(to);
                    }
                });
            }
            if (paths.containsKey(start)) {
                cycles.put(start, paths.get(start));
            }
        }
        return cycles;
    }

    private Map<String, String> direct(String name) {
        return uses.getOrDefault(name, Map.of());
    }

    /** Whether a package is {@code root} or lies below it. */
    static boolean isIn(String name, String root) {
        return name.equals(root) || name.startsWith(root + ".");
    }
}
