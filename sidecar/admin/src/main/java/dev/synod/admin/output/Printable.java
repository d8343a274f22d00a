package dev.synod.admin.output;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes text of other clients safe for a terminal. Otherwise an escape sequence in a value could clear the
 * screen, hide text, or type a command.
 */
public final class Printable {
    /**
     * Control characters, including U+009B, which begins an escape sequence like ESC [, and characters that
     * break a line or change the direction of the text.
     */
    private static final String UNSAFE =
            "\\p{Cc}\\u2028\\u2029\\u061C\\u200E\\u200F\\u202A-\\u202E\\u2066-\\u2069";
    private static final Pattern IN_CELL = Pattern.compile("[" + UNSAFE + "]");
    private static final Pattern IN_LINE = Pattern.compile("[" + UNSAFE + "&&[^\t]]");
    /**
     * A carriage return is allowed only before a line feed: elsewhere, the following text would cover the
     * line.
     */
    private static final Pattern IN_TEXT = Pattern.compile("(?!\r\n)[" + UNSAFE + "&&[^\t\n]]");

    /** The colours that {@code synodctl} itself uses. None of them can hide text. */
    private static final Pattern OWN_COLOUR = Pattern.compile("\033\\[(?:[012]|[39][1-6])m");

    private Printable() {}

    /** A cell of a table. Tabs are also replaced, because they would move the next column. */
    static String cell(String text) {
        return IN_CELL.matcher(text).replaceAll("?");
    }

    /** One line, which keeps the colours of {@code synodctl}. */
    public static String colouredLine(String text) {
        StringBuilder line = new StringBuilder();
        int from = 0;
        Matcher colour = OWN_COLOUR.matcher(text);
        while (colour.find()) {
            line.append(line(text.substring(from, colour.start()))).append(colour.group());
            from = colour.end();
        }
        return line.append(line(text.substring(from))).toString();
    }

    /** One line. Line breaks are also replaced. */
    public static String line(String text) {
        return IN_LINE.matcher(text).replaceAll("?");
    }

    /** Several lines. */
    public static String text(String text) {
        return IN_TEXT.matcher(text).replaceAll("?");
    }

    /** JSON with the same meaning: these characters occur only in strings, where they are escaped. */
    static String json(String text) {
        return IN_TEXT.matcher(text)
                .replaceAll(found -> String.format("\\\\u%04x", (int) found.group().charAt(0)));
    }
}
