package dev.synod.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The deterministic layers of the sidecar, lowest first, each with the other packages that it may use. */
enum Layer {
    BYTES("dev.synod.bytes", "java.lang..", "java.util", "java.nio"),
    PAXOS("dev.synod.paxos", "dev.synod.bytes", "java.lang..", "java.util", "java.util.function",
            "java.util.zip"),
    PAGES("dev.synod.state.pages", "dev.synod.bytes", "java.lang..", "java.util"),
    STATE("dev.synod.state", "dev.synod.bytes", "dev.synod.paxos", "dev.synod.state.pages", "java.lang..",
            "java.util", "java.util.function", "java.security"), // SHA-256: keys of sessions
    TREE("dev.synod.state.tree", "dev.synod.bytes", "dev.synod.state", "dev.synod.state.pages",
            "java.lang..", "java.util", "java.util.function"),
    STORE_REGISTRY("dev.synod.state.registry", "dev.synod.state..", "java.lang.."),
    STORAGE("dev.synod.storage", "dev.synod.bytes", "dev.synod.paxos", "java..", "javax.crypto.."),
    MEMBER("dev.synod.member", "dev.synod.bytes", "dev.synod.paxos", "dev.synod.state",
            "dev.synod.state.registry", "dev.synod.group", "java.lang..", "java.util", "java.util.function",
            "java.util.zip"),
    TREE_PART("dev.synod.member.tree", "dev.synod.bytes", "dev.synod.paxos", "dev.synod.state..",
            "dev.synod.member", "java.lang..", "java.util", "java.util.function"),
    PART_REGISTRY("dev.synod.member.registry", "dev.synod.member..", "java.lang..", "java.util"),
    AGENT("dev.synod.agent", "dev.synod.bytes", "dev.synod.member", "java.lang..", "java.util",
            "java.util.function", "java.security"), // secrets are compared in constant time
    FRAMING("dev.synod.agent.framing", "java.lang..", "java.util", "java.nio"),
    CLAIM("dev.synod.claim", "java.lang..", "java.util", "java.util.function", "java.util.stream"),
    JOB("dev.synod.job", "dev.synod.claim", "java.lang..", "java.util", "java.util.function",
            "java.util.regex", "java.util.stream", "java.time..", "java.math"),
    GROUP("dev.synod.group", "dev.synod.bytes", "dev.synod.state", "dev.synod.claim", "java.lang..",
            "java.util", "java.util.function", "java.util.regex", "java.util.stream"),
    SIMULATION("dev.synod.simulation..", "dev.synod.bytes", "dev.synod.paxos", "dev.synod.state..",
            "dev.synod.storage", "dev.synod.member..", "dev.synod.agent", "dev.synod.claim",
            "dev.synod.job", "dev.synod.group", "java..", "javax.tools", "com.sun.management", "picocli",
            "com.google.gson", "dev.synod.repository");

    /** Several tests read the classes of a layer, and importing them takes most of their time. */
    private static final Map<Layer, JavaClasses> IMPORTED = new ConcurrentHashMap<>();

    /** ArchUnit's pattern for the layer's own packages. */
    final String packages;

    /**
     * ArchUnit's patterns for the other packages that it may use. Nullness annotations are always allowed.
     */
    @SuppressWarnings("ImmutableEnumChecker") // a List.of
    final List<String> dependencies;

    Layer(String packages, String... dependencies) {
        this.packages = packages;
        this.dependencies = List.of(dependencies);
    }

    /** The package that all others of this layer lie in. */
    String rootPackage() {
        return packages.endsWith("..") ? packages.substring(0, packages.length() - 2) : packages;
    }

    /** The layer's compiled main classes. */
    JavaClasses classes() {
        return IMPORTED.computeIfAbsent(
                this,
                layer -> new ClassFileImporter()
                        .withImportOption(Layer::isMain)
                        .importPackages(layer.rootPackage()));
    }

    private static boolean isMain(Location location) {
        return !location.contains("/test-classes/");
    }
}
