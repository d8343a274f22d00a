package dev.synod.node;

import dev.synod.node.core.ExitCode;
import dev.synod.node.settings.Setting;

/** The table of all settings, for {@code --help} and for the documentation. */
final class HelpText {
    private HelpText() {}

    /** The text of {@code --help}. */
    static String of() {
        StringBuilder text = new StringBuilder("""
                synod: a member or an agent of a coordination cluster.

                Set a value by a flag `--name value`, by an environment variable, or by a line `name = value`
                in the file given by --config. A flag overrides the environment, which overrides the file.

                """);
        for (Setting setting : Setting.values()) {
            text.append("  ").append(setting.flag()).append("  (").append(setting.variable()).append(")\n")
                    .append("      ").append(setting.description()).append('\n')
                    .append("      allowed: ").append(setting.kind().allowed())
                    .append("; default: ").append(fallback(setting)).append('\n');
        }
        text.append("""

                  --help      prints this help
                  --version   prints the version

                Exit status:
                """);
        for (ExitCode code : ExitCode.values()) {
            text.append("  ").append(code.status()).append("  ").append(code.meaning()).append('\n');
        }
        return text.toString();
    }

    /** The rows of {@code docs/operate/configuration.md}. */
    static String markdown() {
        StringBuilder text = new StringBuilder("""
                | Flag | Environment | Default | Allowed | What it sets |
                |---|---|---|---|---|
                """);
        for (Setting setting : Setting.values()) {
            text.append("| `").append(setting.flag()).append("` | `").append(setting.variable())
                    .append("` | ").append(setting.fallback() == null || setting.fallback().isEmpty()
                            ? "–"
                            : "`" + setting.fallback() + "`")
                    .append(" | ").append(setting.kind().allowed())
                    .append(" | ").append(setting.description()).append(" |\n");
        }
        text.append("""

                | Exit status | Meaning |
                |---|---|
                """);
        for (ExitCode code : ExitCode.values()) {
            text.append("| ").append(code.status()).append(" | ").append(code.meaning()).append(" |\n");
        }
        return text.toString();
    }

    private static String fallback(Setting setting) {
        String fallback = setting.fallback();
        return fallback == null || fallback.isEmpty() ? "none" : fallback;
    }
}
