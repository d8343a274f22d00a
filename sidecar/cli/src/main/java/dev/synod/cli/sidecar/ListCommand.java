package dev.synod.cli.sidecar;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Table;
import dev.synod.admin.output.Tree;
import dev.synod.coordination.v1.StuckWork;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * A command that prints a list of the cluster.
 *
 * @param <E> an entry of the list
 */
public abstract class ListCommand<E> implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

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

    /** Reads the stuck work that belongs to the entries. */
    protected List<StuckWork> stuck(SidecarConnection sidecar, String namespace) {
        return List.of();
    }

    @Override
    public final Integer call() {
        List<Page<E>> pages;
        List<StuckWork> stuck;
        try (SidecarConnection sidecar = options.open()) {
            pages = Pages.all(token -> page(sidecar, options.namespace(), token), Page::nextToken);
            stuck = stuck(sidecar, options.namespace());
        }
        List<Object> trees = new ArrayList<>();
        pages.forEach(page -> page.entries.forEach(entry -> trees.add(add(entry, table).fields())));
        StuckViews views = StuckViews.of(spec);
        output.print(new Tree().with(name, trees).with("revision", pages.getLast().revision)
                .withIf(!stuck.isEmpty(), "stuckWork", views.trees(stuck)), table::toString);
        views.explain(spec, output, stuck);
        return ExitStatus.OK.status();
    }
}
