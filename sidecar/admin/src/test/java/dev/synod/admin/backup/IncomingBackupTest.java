package dev.synod.admin.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.synod.admin.v1.StreamBackupResponse;
import dev.synod.admin.v1.StreamBackupResponse.End;
import dev.synod.admin.v1.StreamBackupResponse.Header;
import dev.synod.storage.LostCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class IncomingBackupTest {
    private static final byte[] STATE = {1, 2, 3};

    private final ByteArrayOutputStream file = new ByteArrayOutputStream();

    private byte[] written(long announced, byte[] chunk) throws IOException {
        file.reset();
        new IncomingBackup(List.of(
                StreamBackupResponse.newBuilder().setHeader(Header.newBuilder().setAppliedIndex(7)
                        .setClusterId(new UUID(1, 2).toString()).setLengthBytes(announced)).build(),
                StreamBackupResponse.newBuilder().setChunk(ByteString.copyFrom(chunk)).build(),
                StreamBackupResponse.newBuilder().setEnd(End.newBuilder().setLengthBytes(STATE.length)
                        .setSha256(ByteString.copyFrom(IncomingBackup.sha256().digest(STATE)))).build())
                .iterator()).writeTo(file);
        return file.toByteArray();
    }

    @Test
    void aBackupWithAnotherLengthThanAnnouncedIsRefused() {
        assertThatThrownBy(() -> written(0, STATE)).hasMessageContaining("0 bytes were announced");
    }

    @Test
    void aBackupThatArrivesDamagedGetsNoSeal() {
        assertThatThrownBy(() -> written(STATE.length, new byte[] {1, 2, 4})).hasMessageContaining("digest");
        assertThatThrownBy(() -> LostCluster.ofBackup(new ByteArrayInputStream(file.toByteArray())))
                .hasMessageContaining("incomplete or damaged");
    }
}
