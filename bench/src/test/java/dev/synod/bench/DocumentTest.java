package dev.synod.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DocumentTest {
    private static final Path PAGE = Repository.path("docs/performance.md");

    @Test
    void onlyTheTextBetweenTheTwoLinesIsReplaced() throws IOException {
        String text = "before\n" + Document.SUMMARY.firstLine + "old\n" + Document.END + "after\n";
        assertThat(Document.SUMMARY.replaced(text, "new\n", PAGE))
                .isEqualTo("before\n" + Document.SUMMARY.firstLine + "new\n" + Document.END + "after\n");
    }

    @Test
    void aPageWithoutTheTwoLinesIsNotChanged() {
        assertThatThrownBy(() -> Document.SUMMARY.replaced("figures\n", "new\n", PAGE))
                .isInstanceOf(IOException.class).hasMessageContaining("has no place for results");
    }

    @Test
    void theDocumentationHasAPlaceForEachPart(@TempDir Path folder) throws IOException {
        Path copy = Files.copy(PAGE, folder.resolve("page.md"));
        Document.SUMMARY.replace(copy, "ten\n");
        Document.OUTAGES.replace(copy, "one\n");
        Document.LEASE.replace(copy, "two\n");
        Document.GROUPS.replace(copy, "five\n");
        Document.SLOW.replace(copy, "six\n");
        assertThat(Files.readString(copy)).contains(Document.SUMMARY.firstLine + "ten\n" + Document.END,
                Document.OUTAGES.firstLine + "one\n" + Document.END,
                Document.LEASE.firstLine + "two\n" + Document.END,
                Document.GROUPS.firstLine + "five\n" + Document.END,
                Document.SLOW.firstLine + "six\n" + Document.END);
    }
}
