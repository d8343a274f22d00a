package dev.synod.node.probe;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A condition that only the first agent of a pod waits for, such as the answer of a member. That stops a bad
 * rollout. A later agent that waited would keep a healthy application out of its Service.
 */
public final class Milestone {
    private static final Logger LOG = LoggerFactory.getLogger(Milestone.class);

    private final String awaited;
    private final @Nullable Path file;
    private volatile boolean isOver;

    /**
     * Reads the file, which outlasts the container but not its pod. Without one, each agent is the first.
     *
     * @param awaited for a warning, such as "for a member"
     */
    public Milestone(@Nullable Path file, String awaited) {
        this.awaited = awaited;
        this.file = file;
        this.isOver = file != null && Files.exists(file);
    }

    /** Whether this agent or an earlier one has reached it. */
    public boolean isOver(boolean isReached) {
        if (isReached && !isOver && file != null) {
            try {
                Files.createFile(file);
            } catch (IOException e) {
                LOG.warn("after a restart, this agent will wait {} again: {}", awaited, e.toString());
            }
        }
        if (isReached) {
            isOver = true;
        }
        return isOver;
    }
}
