package dev.synod.cli.sidecar;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Table;
import dev.synod.admin.output.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/**
 * A command that prints a list of the cluster.
 *
 * @param <E> an entry of the list
 */
public abstract class ListCommand<E> implements Callable<Integer> {
    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    private final String name;
    private final Table table;

    /** A part of the list. {@code nextToken} is empty on the last page. */
    public record Page<E>(List<E> entries, String nextToken, long revision) {}

    /** Names the list in JSON and YAML, and the columns of the table. */
    protected ListCommand(String name, String... columns) {
        this.name = name;
        this.table = new Table(columns);
    }

    /** Reads a page with {@link Pages#SIZE} entries; {@code token} is empty for the first one. */
    protected abstract Page<E> page(SidecarConnection sidecar, String namespace, String token);

    /** Adds rows for an entry to the table, and returns the entry for JSON and YAML. */
    protected abstract Tree add(E entry, Table rows);

    @Override
    public final Integer call() {
        List<Page<E>> pages;
        try (SidecarConnection sidecar = options.open()) {
            pages = Pages.all(token -> page(sidecar, options.namespace(), token), Page::nextToken);
        }
        List<Object> trees = new ArrayList<>();
        pages.forEach(page -> page.entries.forEach(entry -> trees.add(add(entry, table).fields())));
        output.print(new Tree().with(name, trees).with("revision", pages.getLast().revision),
                table::toString);
        return ExitStatus.OK.status();
    }
}
