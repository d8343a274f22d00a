package dev.synod.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CommentFillerTest {
    private static final String RAGGED = """
            /**
             * The first line
             * ends early.
             *
             * <pre>
             * a   table
             * b   stays
             * </pre>
             *
             * <ol>
             *   <li>An item
             *       is one paragraph.
             *   <li>Another.
             * </ol>
             *
             * @param name a text that also
             * ends early
             */
            final class Sample {
                // A comment that
                // ends early.
                int a; // beside code,
                       // aligned
                // Either:
                // - one
                // - two
                String text = \"""
                        // not a comment
                        \""";
            }
            """;

    private static final String FILLED = """
            /**
             * The first line ends early.
             *
             * <pre>
             * a   table
             * b   stays
             * </pre>
             *
             * <ol>
             *   <li>An item is one paragraph.
             *   <li>Another.
             * </ol>
             *
             * @param name a text that also ends early
             */
            final class Sample {
                // A comment that ends early.
                int a; // beside code,
                       // aligned
                // Either:
                // - one
                // - two
                String text = \"""
                        // not a comment
                        \""";
            }
            """;

    @Test
    void fillsParagraphsAndKeepsManualLayout() {
        assertThat(CommentFiller.fill(RAGGED)).isEqualTo(FILLED);
        assertThat(CommentFiller.fill(FILLED)).isEqualTo(FILLED);
    }

    @Test
    void neverBeginsALineWithAWordThatWouldMeanSomethingThere() {
        String words = "word ".repeat(20);
        String filled = CommentFiller.fill("""
                /**
                 * %s@Test 1. {@code a b}
                 */
                """.formatted(words));
        assertThat(filled).isEqualTo("""
                /**
                 * %s
                 * word @Test 1. {@code a b}
                 */
                """.formatted(words.substring(0, 94)));
    }
}
