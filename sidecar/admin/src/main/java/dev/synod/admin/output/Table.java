package dev.synod.admin.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A table with a heading. Each column is as wide as its widest cell. */
public final class Table {
    private static final String GAP = "  ";

    private final List<List<String>> rows = new ArrayList<>();
    private final int columns;

    /** Creates a table with these columns. */
    public Table(String... names) {
        columns = names.length;
        List<String> heading = new ArrayList<>();
        for (String name : names) {
            heading.add(name.toUpperCase(Locale.ROOT));
        }
        rows.add(heading);
    }

    /** Adds a row with one cell for each column. Empty cells are shown as a dash. */
    public Table row(Object... cells) {
        if (cells.length != columns) {
            throw new IllegalArgumentException(cells.length + " cells in a table of " + columns);
        }
        List<String> row = new ArrayList<>();
        for (Object cell : cells) {
            String text = Printable.cell(String.valueOf(cell));
            row.add(text.isEmpty() ? "-" : text);
        }
        rows.add(row);
        return this;
    }

    /** The text, with a line feed at the end. */
    @Override
    public String toString() {
        int[] widths = new int[columns];
        for (List<String> row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                String cell = row.get(i);
                line.append(cell);
                if (i < columns - 1) {
                    line.append(" ".repeat(widths[i] - cell.length())).append(GAP);
                }
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }
}
