package dev.synod.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The files with the secrets of local clusters. */
final class OwnerFolderTest {
    private static final InetSocketAddress ADMIN =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 7_402);
    private static final OwnerFolder.Entry ENTRY = new OwnerFolder.Entry("secret", true);

    @TempDir private Path folder = Path.of("");

    private OwnerFolder owner() {
        return new OwnerFolder(List.of(folder.resolve("first"), folder.resolve("second")));
    }

    private Path plant(String modes) throws IOException {
        Path first = Files.createDirectory(folder.resolve("first"));
        return Files.setPosixFilePermissions(first, PosixFilePermissions.fromString(modes));
    }

    private void assertTheSecondFolderIsUsed() throws IOException {
        OwnerFolder member = owner();
        Path file = member.publish(ADMIN, ENTRY);
        assertThat(file).hasParentRaw(folder.resolve("second"));
        assertThat(owner().find(ADMIN)).containsExactly(ENTRY);
        member.withdraw(file);
    }

    @Test
    void aSecretIsPrivateAndIsFoundOnlyForItsPortWhileItsMemberRuns() throws IOException {
        OwnerFolder member = owner();
        Path file = member.publish(ADMIN, ENTRY);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-------");
        assertThat(owner().find(ADMIN)).containsExactly(ENTRY);
        assertThat(owner().find(new InetSocketAddress(ADMIN.getAddress(), 740))).isEmpty();
        member.withdraw(file);
        assertThat(owner().find(ADMIN)).isEmpty();
    }

    @Test
    void theFileOfAKilledMemberIsIgnoredAndDeleted() throws IOException {
        OwnerFolder member = owner();
        Path file = member.publish(ADMIN, ENTRY);
        member.withdraw(file);
        Files.writeString(file, "secret");

        assertThat(owner().find(ADMIN)).isEmpty();
        assertThat(file).doesNotExist();
    }

    @Test
    void aFolderThatOthersMayUseIsAvoided() throws IOException {
        plant("rwxrwxrwx");
        assertTheSecondFolderIsUsed();
    }

    @Test
    void aLinkIsAvoided() throws IOException {
        Files.createSymbolicLink(folder.resolve("first"), Files.createTempDirectory(folder, "target"));
        assertTheSecondFolderIsUsed();
    }

    @Test
    @EnabledIfSystemProperty(named = "user.name", matches = "root")
    void aFolderOfAnotherUserIsAvoided() throws IOException {
        Files.setAttribute(plant("rwx------"), "unix:uid", 65_534);
        assertTheSecondFolderIsUsed();
    }

    @Test
    void withoutAPrivateFolderNoSecretIsWritten() throws IOException {
        Path open = plant("rwxr-xr-x");
        assertThatThrownBy(() -> new OwnerFolder(List.of(open)).publish(ADMIN, ENTRY))
                .hasMessageContainingAll(open.toString(), "0700");
        assertThat(open).isEmptyDirectory();
    }
}
