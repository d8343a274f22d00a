package dev.synod.architecture;

import static dev.synod.architecture.SourceImports.isIn;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The dependencies of the modules that are no {@link Layer}, and the rule against cycles in all modules. */
final class ModuleDependenciesTest {
    /** What every module may use. */
    private static final List<String> COMMON = List.of("java", "org.jspecify.annotations");

    static final List<Rule> RULES = List.of(
            new Rule("dev.synod.api", "dev.synod.claim", "dev.synod.coordination.v1", "io.grpc",
                    "com.google.protobuf", "com.google.rpc"),
            new Rule("dev.synod.spec", "dev.synod.job"),
            // Applications get all of these on their class path.
            new Rule("dev.synod.client", "dev.synod.api", "dev.synod.claim", "dev.synod.coordination.v1",
                    "io.grpc", "com.google.protobuf", "com.google.rpc",
                    "com.google.errorprone.annotations"), // comes with gRPC
            new Rule("dev.synod.shedlock", "dev.synod.client", "dev.synod.coordination.v1",
                    "net.javacrumbs.shedlock.core", "net.javacrumbs.shedlock.support", "org.slf4j"),
            new Rule("dev.synod.spring", "dev.synod.client", "dev.synod.shedlock", "net.javacrumbs.shedlock",
                    "org.springframework", "io.micrometer", "org.slf4j", "org.aopalliance", "reactor.core",
                    "org.reactivestreams", "dev.synod.coordination.v1"),
            new Rule("dev.synod.junit", "dev.synod.client", "org.junit.jupiter.api", "org.springframework"),
            new Rule("dev.synod.admin", "dev.synod.client", "dev.synod.api", "dev.synod.spec",
                    "dev.synod.coordination.v1", "dev.synod.paxos", "dev.synod.state", "dev.synod.storage",
                    "dev.synod.node.core", "dev.synod.node.tls", "io.grpc", "com.google", "org.snakeyaml",
                    "picocli", "dev.synod.bytes", "dev.synod.job"),
            new Rule("dev.synod.cli", "dev.synod.client", "dev.synod.api", "dev.synod.spec",
                    "dev.synod.coordination.v1", "dev.synod.admin", "dev.synod.paxos", "dev.synod.state",
                    "dev.synod.storage", "dev.synod.member", "dev.synod.node", "io.grpc", "io.netty.buffer",
                    "com.google.protobuf", "com.google.rpc", "com.google.gson", "org.snakeyaml", "picocli",
                    "com.sun.net.httpserver", "dev.synod.bytes", "dev.synod.job"),
            new Rule("dev.synod.backup", "dev.synod.admin", "dev.synod.node.core", "dev.synod.paxos",
                    "dev.synod.state", "dev.synod.storage", "software.amazon.awssdk", "picocli", "javax.net",
                    "dev.synod.bytes"),
            new Rule("dev.synod.node", "dev.synod.api", "dev.synod.spec", "dev.synod.coordination.v1",
                    "dev.synod.admin.v1", "dev.synod.transport.v1", "dev.synod.paxos", "dev.synod.state",
                    "dev.synod.storage", "dev.synod.member", "dev.synod.agent", "dev.synod.log", "io.grpc",
                    "io.netty", "io.micrometer", "io.prometheus", "com.google", "org.slf4j", "javax",
                    "jdk.net", "dev.synod.claim", "dev.synod.job", "dev.synod.group", "com.sun.management",
                    "dev.synod.bytes"),
            // The basic types and the way of a call know no front end, and no other part of the process.
            new Rule("dev.synod.node.core", "dev.synod.api", "dev.synod.paxos", "dev.synod.state",
                    "dev.synod.storage", "dev.synod.member"),
            new Rule("dev.synod.node.rpc", "dev.synod.node.core", "dev.synod.node.access",
                    "dev.synod.node.tls",
                    "dev.synod.api", "dev.synod.coordination.v1", "dev.synod.state", "dev.synod.member",
                    "dev.synod.claim", "dev.synod.group", "dev.synod.bytes", "io.grpc",
                    "io.netty", "com.google", "org.slf4j", "javax", "jdk.net", "com.sun.management"),
            // These commands are ordinary clients: they do not use the code of a member.
            ofClientCommands("lock"), ofClientCommands("election"), ofClientCommands("session"),
            ofClientCommands("job"), ofClientCommands("group"));

    private static SourceImports imports = new SourceImports();

    /** A package with all packages below it, and the other packages that they may use. */
    record Rule(String root, String... allowed) {
        boolean allows(String used) {
            return isIn(used, root) || COMMON.stream().anyMatch(common -> isIn(used, common))
                    || List.of(allowed).stream().anyMatch(one -> isIn(used, one));
        }

        @Override
        public String toString() {
            return root;
        }
    }

    private static Rule ofClientCommands(String name) {
        return new Rule("dev.synod.cli." + name, "dev.synod.cli", "dev.synod.client", "dev.synod.api",
                "dev.synod.admin.failure", "dev.synod.admin.output", "dev.synod.coordination.v1", "io.grpc",
                "com.google.protobuf", "picocli", "dev.synod.job");
    }

    @BeforeAll
    static void readSources() throws IOException {
        imports = SourceImports.ofAllModules();
    }

    @ParameterizedTest
    @FieldSource("RULES")
    void aModuleUsesOnlyItsAllowedDependencies(Rule rule) {
        Map<String, String> used = imports.usedBy(rule.root());
        assertThat(used).as("the sources of %s", rule).isNotEmpty();
        used.keySet().removeIf(rule::allows);
        assertThat(used).as("forbidden packages, each with a file that uses it").isEmpty();
    }

    @Test
    void noPackagesFormACycle() {
        assertThat(imports.cycles().values()).isEmpty();
    }

    @Test
    void aCycleIsFoundThroughImportsAndQualifiedNamesButNotThroughCommentsOrTexts() {
        SourceImports planted = new SourceImports();
        planted.add("A", "package dev.synod.a;\nimport static dev.synod.b.B.x;\nimport dev.synod.d.D;");
        planted.add("B", "package dev.synod.b;\nclass B { dev.synod.a.A a; }");
        planted.add("D", "package dev.synod.d;\n/** {@link dev.synod.a.A} */ String a = \"dev.synod.a.A\";");

        assertThat(planted.cycles()).containsOnlyKeys("dev.synod.a", "dev.synod.b")
                .containsValue("dev.synod.a (A) -> dev.synod.b (B) -> dev.synod.a");
    }
}
