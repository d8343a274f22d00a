package dev.synod.simulation.coordination;

import dev.synod.simulation.check.ViewStream;
import dev.synod.simulation.check.WatchStream;
import dev.synod.simulation.check.WatchStream.Change;
import dev.synod.simulation.coordination.Told.Notice;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Compares the notices of all watches of applications with the real changes. */
final class Listeners {
    /** Checks the notices of one watch. */
    private interface Stream {
        void tell(Notice notice);
    }

    /** The current position of an application in its watch. */
    private static final class Listener {
        final Stream stream;
        final long watch;
        long heard;

        Listener(Stream stream, long watch) {
            this.stream = stream;
            this.watch = watch;
        }
    }

    private final Replayed log;
    private final Map<Long, Listener> byApp = new HashMap<>();

    Listeners(Replayed log) {
        this.log = log;
    }

    /**
     * @param all the listeners, in the order of the requests
     */
    void check(List<Seen> all) {
        for (Seen seen : all) {
            Told told = seen.told();
            if (seen.ask().kind() == Ask.Kind.POLL && told != null) {
                check(seen, told);
            }
        }
    }

    private void check(Seen seen, Told told) {
        Listener listener = byApp.get(seen.ask().app());
        if (listener == null || listener.watch != told.watch()) {
            listener = new Listener(stream(seen.ask(), told), told.watch());
            byApp.put(seen.ask().app(), listener);
        }
        for (Notice notice : told.notices()) {
            if (notice.number() > listener.heard) {
                listener.heard = notice.number();
                listener.stream.tell(notice);
            }
        }
    }

    private Stream stream(Ask ask, Told told) {
        String name = ask.name();
        if (name.isEmpty()) {
            WatchStream values = new WatchStream("the watch of client " + ask.app() + " from " + told.from(),
                    log.changes(), AppCommands.VALUES::contains, told.from());
            return notice -> tell(values, notice);
        }
        ViewStream view = new ViewStream("client " + ask.app() + "'s watch of " + name, log.unused(name),
                log.steps(name));
        return notice -> tell(view, notice);
    }

    private static void tell(WatchStream stream, Notice notice) {
        switch (notice.kind()) {
            case STARTED -> stream.started(notice.revision());
            case CHANGES -> stream.changes(notice.revision(), notice.changes());
            case BOOKMARK -> stream.bookmark(notice.revision());
            case RESET -> {}
            case COMPACTED, ENDED -> stream.ended();
        }
    }

    private static void tell(ViewStream stream, Notice notice) {
        switch (notice.kind()) {
            case STARTED, RESET -> {
                Change shown = notice.changes().getFirst();
                stream.shown(shown.revision(), shown.text());
            }
            case CHANGES -> stream.told(notice.changes().stream().map(Change::text).toList());
            case BOOKMARK -> stream.bookmark(notice.revision());
            case COMPACTED, ENDED -> stream.ended();
        }
    }
}
