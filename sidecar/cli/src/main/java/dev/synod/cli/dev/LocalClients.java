package dev.synod.cli.dev;

import dev.synod.node.settings.ClientFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The tokens of a local cluster whose file has access rules. Without rules there are none. */
final class LocalClients {
    private final ClusterAccess access;
    private final ClientFolder folder;

    LocalClients(ClusterAccess access, Path folder) {
        this.access = access;
        this.folder = new ClientFolder(folder, access.containers());
    }

    /** Whether calls need a token. */
    boolean exist() {
        return access.policy().exists();
    }

    /** Writes the rules and the tokens. Call this before the members start. */
    void write() throws IOException {
        if (exist()) {
            folder.write(access.policy().file(), new SecureRandom());
        }
    }

    /** Additional arguments of each member. */
    List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        if (exist()) {
            folder.settings().forEach((setting, value) -> arguments.addAll(List.of(setting.flag(), value)));
        }
        return arguments;
    }

    /**
     * Environment variables for a command that is a client of a member, like a container in the member's pod.
     */
    Map<String, String> environment(String client, MemberPlan member) {
        Path file = Objects.requireNonNull(folder.tokenFiles().get(client), client);
        return Map.of("SYNOD_ENDPOINT", member.endpoint(), "SYNOD_TOKEN_FILE", file.toString(),
                "SYNOD_HTTP_ENDPOINT", Ports.loopback(member.ports().http()));
    }

    /** Prints where the tokens are and how to use one. */
    void say(MemberPlan member, Console console) {
        if (!exist()) {
            return;
        }
        console.say("the file has access rules, so every call needs a token:");
        folder.tokenFiles().forEach(
                (client, file) -> console.say(String.format("  %-20s %s", client, file)));
        String client = access.policy().clients().stream()
                .filter(folder.tokenFiles()::containsKey).findFirst().orElse(ClientFolder.APPLICATION);
        Path file = Objects.requireNonNull(folder.tokenFiles().get(client), client);
        console.say("to use a token:");
        console.say(
                "  %s whoami --endpoint %s --token-file %s"
                        .formatted(DevCommand.program(), member.endpoint(), file));
        console.say("  SYNOD_ENDPOINT=" + member.endpoint() + " SYNOD_TOKEN_FILE=" + file + " ./my-app");
        console.say(
                "  curl -H \"authorization: Bearer $(cat %s)\" -d {} http://%s/v1/AccessService/WhoAmI"
                        .formatted(file, Ports.loopback(member.ports().http())));
        if (!access.absent().isEmpty()) {
            console.say(
                    "without Kubernetes no client can be %s: every agent is %s, and there are no Unix sockets"
                            .formatted(String.join(" or ", access.absent()), ClusterAccess.AGENT));
        }
    }
}
