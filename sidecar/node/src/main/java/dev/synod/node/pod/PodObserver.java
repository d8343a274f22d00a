package dev.synod.node.pod;

import dev.synod.claim.PodStanding;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import dev.synod.node.rpc.CommonApi;
import dev.synod.node.rpc.Uncaught;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the {@link PodFiles}, and keeps the standing of the pod current. */
public final class PodObserver {
    private static final Logger LOG = LoggerFactory.getLogger(PodObserver.class);
    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final String LEFT_WORKLOAD = """
            this pod has left its workload, so it hands its leaderships, jobs and shards to the pods that \
            remain there. To undo that, give it the labels that the workload selects; without a running \
            operator, also remove its annotation synod.dev/not-ready""";

    private final CommonApi api;
    private final ScheduledExecutorService loop;
    private volatile PodFiles files = PodFiles.NONE;
    private boolean wereRead = true;

    private PodObserver(CommonApi api, ScheduledExecutorService loop) {
        this.api = api;
        this.loop = loop;
    }

    /**
     * Reads the files for the first time. Call it before any work can ask for the standing.
     *
     * @param loop the event loop of that work
     * @param every repeats a task on a thread that may block
     * @throws StartException if the files cannot be read, because the pod may then be a copy
     */
    public static PodObserver start(Settings settings, CommonApi api, ScheduledExecutorService loop,
            BiConsumer<Duration, Runnable> every) throws StartException {
        var observer = new PodObserver(api, loop);
        Path folder = settings.path(Setting.POD_FILES);
        if (folder == null) {
            return observer;
        }
        try {
            // Read only once: the pod stays the same version when somebody removes its labels.
            String version = PodFiles.readVersion(folder);
            loop.execute(() -> api.standing().observeVersion(version));
            observer.saw(PodFiles.read(folder));
        } catch (IOException e) {
            throw new StartException(ExitCode.CONFIGURATION,
                    "the agent cannot read %s; mount the labels of its pod there: %s"
                            .formatted(Setting.POD_FILES.flag(), e),
                    e);
        }
        every.accept(PERIOD, () -> observer.readAgain(folder));
        return observer;
    }

    /** The files as they were last read. Any thread may call it. */
    public PodFiles files() {
        return files;
    }

    /** The kubelet replaces the files, so a read can fail. The previous content then stays in force. */
    private void readAgain(Path folder) {
        try {
            saw(PodFiles.read(folder));
            wereRead = true;
        } catch (IOException e) {
            if (wereRead) {
                LOG.warn("the agent cannot read {}: {}", Setting.POD_FILES.flag(), e.toString());
            }
            wereRead = false;
        }
    }

    private void saw(PodFiles current) {
        if (current.equals(files)) {
            return;
        }
        if (current.isCopy() && !files.isCopy()) {
            LOG.warn(PodStanding.OF_COPY);
        }
        if (current.hasLeftWorkload() && !files.hasLeftWorkload()) {
            LOG.warn(LEFT_WORKLOAD);
        } else if (files.hasLeftWorkload() && !current.hasLeftWorkload()) {
            LOG.info("this pod takes work again, because it is no longer marked as having left its workload");
        }
        var _ = Uncaught.after(loop, 0, () -> {
            api.standing().observe(current.isCopy(), current.isReady());
            api.standing().leftWorkload(current.hasLeftWorkload());
            api.standingChanged();
        });
        files = current;
    }
}
