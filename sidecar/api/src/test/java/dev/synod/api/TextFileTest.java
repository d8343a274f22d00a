package dev.synod.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.api.TextFile.NotTextException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextFileTest {
    private static final String TEXT = "name: grüße\nvalue: 値\n";

    private static String read(String text, String encoding) throws IOException {
        return read(text.getBytes(Charset.forName(encoding)));
    }

    private static String read(byte[] bytes) throws IOException {
        return TextFile.read("f.yaml", new ByteArrayInputStream(bytes));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aTextIsTheSameWithAndWithoutAByteOrderMark(String encoding) throws IOException {
        assertThat(read(TEXT, encoding)).isEqualTo(TEXT);
        assertThat(read('\uFEFF' + TEXT, encoding)).isEqualTo(TEXT);
    }

    @Test
    void filesThatWereJoinedLoseTheirMarks() throws IOException {
        assertThat(read("\uFEFFa: 1\n\uFEFF---\nb: 2\n", "UTF-8")).isEqualTo("a: 1\n---\nb: 2\n");
    }

    @Test
    void anEmptyTextStaysEmpty() throws IOException {
        assertThat(read("", "UTF-8")).isEmpty();
        assertThat(read("\uFEFF", "UTF-16LE")).isEmpty();
    }

    @Test
    void anotherEncodingIsRefusedWithItsLineAndAdvice() {
        assertThatThrownBy(() -> read("a: b\nc: grüße\n", "windows-1252"))
                .isInstanceOf(NotTextException.class)
                .hasMessageContainingAll("f.yaml:2", "UTF-8", "iconv");
    }

    @Test
    void aTextThatIsCutWithinACharacterIsRefused() {
        byte[] whole = "a: ü".getBytes(StandardCharsets.UTF_8);
        byte[] cut = Arrays.copyOf(whole, whole.length - 1);
        assertThatThrownBy(() -> read(cut)).isInstanceOf(NotTextException.class);
    }

    @Test
    void aFileWithoutAnEndIsRefused() {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 'a';
            }

            @Override
            public int read(byte[] into, int from, int count) {
                Arrays.fill(into, from, from + count, (byte) 'a');
                return count;
            }
        };
        assertThatThrownBy(() -> TextFile.read("/dev/zero", endless))
                .isInstanceOf(NotTextException.class).hasMessageContaining("longer than 32 MiB");
    }

    /** Libraries read certificates from bytes, which may also be the binary form. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aTextBecomesUtf8WithoutAMark(String encoding) {
        assertThat(TextFile.inUtf8(('\uFEFF' + TEXT).getBytes(Charset.forName(encoding))))
                .isEqualTo(TEXT.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void bytesThatAreNotRecognizedAsTextAreNotChanged() {
        byte[] binary = {0x30, (byte) 0x82, 1, (byte) 0xFF};
        assertThat(TextFile.inUtf8(binary)).isSameAs(binary);
    }
}
