package dev.synod.admin.output;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.util.Locale;
import java.util.function.Supplier;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/** The output formats of {@code -o}. */
public enum Format {
    /** Text for people to read. */
    TABLE,
    /** For programs. The keys have the names of the API. */
    JSON,
    /** The same content as JSON. */
    YAML;

    private static final Gson GSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().serializeNulls().create();
    private static final Gson LINE = new GsonBuilder().disableHtmlEscaping().serializeNulls().create();

    /** Formats one result, with a line feed at the end. */
    public String of(Object tree, Supplier<String> table) {
        return switch (this) {
            case TABLE -> table.get();
            case JSON -> GSON.toJson(tree) + "\n";
            case YAML -> yaml(tree, false);
        };
    }

    /** Formats one of several results. Each takes one line, except in YAML. */
    public String ofMany(Object tree, Supplier<String> line) {
        return switch (this) {
            case TABLE -> line.get() + "\n";
            case JSON -> LINE.toJson(tree) + "\n";
            case YAML -> yaml(tree, true);
        };
    }

    /** Makes a text of this format safe for a terminal. */
    String printable(String text) {
        return this == JSON ? Printable.json(text) : Printable.text(text);
    }

    private static String yaml(Object tree, boolean oneOfMany) {
        DumpSettings settings = DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setExplicitStart(oneOfMany)
                .setIndicatorIndent(0)
                .setWidth(200)
                .build();
        return new Dump(settings).dumpToString(tree);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
