package dev.synod.bench;

import java.util.List;

/** Groups of bars on one scale, as an SVG file for the manual. */
final class Chart {
    private static final int LANE = 20;
    private static final int LEFT = 340;
    private static final int PLOT = 360;

    /** The bars of a group follow each other. */
    record Bar(String group, String system, double millis) {}

    private Chart() {}

    static String of(String title, List<Bar> bars) {
        double scale = PLOT / bars.stream().mapToDouble(Bar::millis).max().orElse(1);
        StringBuilder shapes = new StringBuilder();
        String group = "";
        int top = 2 * LANE;
        for (Bar bar : bars) {
            boolean isFirst = !bar.group.equals(group);
            top += isFirst ? LANE / 2 : 0;
            group = bar.group;
            long length = Math.round(bar.millis * scale);
            shapes.append("""
                    <g transform="translate(0 %s)"><text x="16" y="12">%s</text><text x="255" y="12">%s</text>
                    <rect x="%s" width="%s" height="15" fill="%s"/><text x="%s" y="12" dx="6">%s</text></g>
                    """.formatted(top, isFirst ? group : "", bar.system, LEFT, length,
                    bar.system.equals(Report.SYNOD) ? "#0b6bcb" : "#9aa4b0", LEFT + length,
                    Report.number(bar.millis, Quantity.P50)));
            top += LANE;
        }
        return """
                <svg xmlns="http://www.w3.org/2000/svg" width="760" height="%s" role="img"
                 font-family="sans-serif" font-size="13" fill="#1f2328">
                <rect width="100%%" height="100%%" fill="#fff"/>
                <text x="16" y="26" font-weight="bold">%s</text>
                %s</svg>
                """.formatted(top + LANE / 2, title, shapes);
    }
}
