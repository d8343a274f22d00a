package dev.synod.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A report for terminals, and for pages in Markdown. */
final class Text {
    private static final int COLUMNS = 120;

    private Text() {}

    static String plain(List<Report.Table> tables, List<String> conditions) {
        StringBuilder text = new StringBuilder();
        for (Report.Table table : tables) {
            List<List<String>> lines = new ArrayList<>(List.of(table.header()));
            lines.addAll(table.rows());
            int[] widths = IntStream.range(0, table.header().size())
                    .map(i -> lines.stream().mapToInt(line -> line.get(i).length()).max().orElse(0))
                    .toArray();
            text.append('\n').append(table.title()).append('\n');
            for (List<String> line : lines) {
                text.append(pad(line.getFirst(), -widths[0]));
                for (int i = 1; i < widths.length; i++) {
                    text.append("  ").append(pad(line.get(i), widths[i]));
                }
                text.append('\n');
            }
        }
        text.append('\n');
        conditions.forEach(sentence -> text.append(sentence).append('\n'));
        return text.toString();
    }

    /** Aligns a text to the right, or to the left if the width is negative. */
    private static String pad(String cell, int width) {
        String space = " ".repeat(Math.max(0, Math.abs(width) - cell.length()));
        return width < 0 ? cell + space : space + cell;
    }

    static String markdown(List<Report.Table> tables, List<String> conditions) {
        StringBuilder text = new StringBuilder(
                String.join(" ", conditions).replaceAll("(.{1," + COLUMNS + "})( |$)", "$1\n"));
        for (Report.Table table : tables) {
            text.append("\n**").append(table.title()).append("**\n\n").append(row(table.header()))
                    .append('|');
            text.append("---|").append("--:|".repeat(table.header().size() - 1)).append('\n');
            table.rows().forEach(row -> text.append(row(row)));
        }
        return text.toString();
    }

    private static String row(List<String> cells) {
        return cells.stream().collect(Collectors.joining(" | ", "| ", " |\n"));
    }
}
