package dev.synod.node.probe;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The condition of an agent's startup probe. Only the first agent of a pod waits for a member, which stops a
 * rollout whose agents cannot connect. A later one would keep a healthy application out of its Service.
 */
public final class FirstStart {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);

    private final @Nullable Path file;
    private volatile boolean isOver;

    /** Reads the file, which outlasts the container but not its pod. Without one, each start is the first. */
    public FirstStart(@Nullable Path file) {
        this.file = file;
        this.isOver = file != null && Files.exists(file);
    }

    /** Whether a member has answered this agent or an earlier one. */
    public boolean isOver(boolean wasAnswered) {
        if (wasAnswered && !isOver && file != null) {
            try {
                Files.createFile(file);
            } catch (IOException e) {
                LOG.warn("after a restart, this agent will wait for a member again: {}", e.toString());
            }
        }
        isOver = isOver || wasAnswered;
        return isOver;
    }
}
