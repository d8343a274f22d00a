package dev.synod.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokensTest {
    private final AtomicLong nanos = new AtomicLong();

    private void secondsLater() {
        nanos.addAndGet(2_000_000_000L);
    }

    @Test
    void eachTokenIdentifiesOneClient(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("token"), "one\n");
        Path clients = Files.createDirectory(folder.resolve("clients"));
        Files.writeString(clients.resolve("app"), "two\n");
        Files.writeString(clients.resolve(".hidden"), "three");
        Tokens tokens = new Tokens(file, clients, nanos::get);

        assertThat(tokens.callerOf("one")).isEqualTo(Caller.APPLICATION);
        assertThat(tokens.callerOf("two")).isEqualTo(Caller.container("app"));
        assertThat(tokens.callerOf("three")).isNull();
        assertThat(tokens.callerOf("")).isNull();
    }

    /** Replaces files like the kubelet: they are links through a hidden link, which is replaced. */
    @Test
    void aSecretThatKubernetesReplacesIsReadAgain(@TempDir Path folder) throws Exception {
        Path before = Files.createDirectory(folder.resolve("..1"));
        Files.writeString(before.resolve("app"), "old");
        Files.createSymbolicLink(folder.resolve("..data"), before.getFileName());
        Files.createSymbolicLink(folder.resolve("app"), Path.of("..data", "app"));
        Tokens tokens = new Tokens(null, folder, nanos::get);
        assertThat(tokens.callerOf("old")).isEqualTo(Caller.container("app"));

        Path after = Files.createDirectory(folder.resolve("..2"));
        Files.writeString(after.resolve("app"), "new");
        Files.createSymbolicLink(folder.resolve("..tmp"), after.getFileName());
        Files.move(folder.resolve("..tmp"), folder.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
        secondsLater();

        assertThat(tokens.callerOf("new")).isEqualTo(Caller.container("app"));
        assertThat(tokens.callerOf("old")).isNull();
    }

    @Test
    void aClientThatIsRemovedIsUnknown(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("app"), "one");
        Tokens tokens = new Tokens(null, folder, nanos::get);

        Files.delete(folder.resolve("app"));
        secondsLater();

        assertThat(tokens.callerOf("one")).isNull();
    }

    /** No client could send it, so every call would be refused. */
    @Test
    void aTokenThatFitsInNoHeaderIsRefused(@TempDir Path folder) throws Exception {
        for (String text : new String[] {"one\ntwo\n", "sch\u00FCssel"}) {
            Path file = Files.writeString(folder.resolve("token"), text);
            assertThatThrownBy(() -> new Tokens(file, null, nanos::get))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll(file.toString(), "one line of ASCII");
        }
    }

    @Test
    void aFolderThatIsNotThereIsRefused(@TempDir Path folder) {
        assertThatThrownBy(() -> new Tokens(null, folder.resolve("none"), nanos::get))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("none");
    }
}
