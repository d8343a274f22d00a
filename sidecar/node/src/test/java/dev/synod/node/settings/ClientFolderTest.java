package dev.synod.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.access.Access;
import dev.synod.node.access.Caller;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClientFolderTest {
    private static final String RULES = "container:web read default/config/\n";

    private final SecureRandom random = new SecureRandom();

    @TempDir private Path folder = Path.of("");

    private Map<String, Path> written(String... containers) throws Exception {
        ClientFolder clients = new ClientFolder(folder.resolve("access"), List.of(containers));
        clients.write(RULES, random);
        return clients.tokenFiles();
    }

    private static String token(Map<String, Path> files, String client) throws Exception {
        return Files.readString(Objects.requireNonNull(files.get(client))).strip();
    }

    @Test
    void aMemberKnowsEachClientByItsToken() throws Exception {
        ClientFolder clients = new ClientFolder(folder.resolve("access"), List.of("worker", "web"));
        clients.write(RULES, random);
        Map<Setting, String> settings = clients.settings();
        Access access = Access.of(Path.of(settings.get(Setting.TOKEN_FILE)),
                Path.of(settings.get(Setting.CLIENT_TOKENS)), Path.of(settings.get(Setting.ACCESS_FILE)));

        assertThat(clients.tokenFiles().keySet())
                .containsExactly("container:web", "container:worker", "application");
        for (String client : clients.tokenFiles().keySet()) {
            Caller caller = access.callerOf(token(clients.tokenFiles(), client));
            assertThat(caller).extracting(Caller::name).isEqualTo(client);
        }
        assertThat(access.hasRules()).isTrue();
    }

    @Test
    void onlyTheOwnerMayReadTheFiles() throws Exception {
        written("web");
        try (Stream<Path> files = Files.walk(folder.resolve("access"))) {
            assertThat(files).hasSize(5).allSatisfy(file -> assertThat(
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo(Files.isDirectory(file) ? "rwx------" : "rw-------"));
        }
    }

    @Test
    void aTokenStaysAndThatOfAContainerThatIsGoneIsDeleted() throws Exception {
        Map<String, Path> before = written("web", "worker");
        String web = token(before, "container:web");
        Files.writeString(Objects.requireNonNull(before.get("application")), ""); // a crash left it empty

        Map<String, Path> after = written("web", "job");

        assertThat(token(after, "container:web")).isEqualTo(web);
        assertThat(token(after, "container:job")).hasSize(43);
        assertThat(token(after, "application")).hasSize(43);
        assertThat(before.get("container:worker")).doesNotExist();
    }
}
