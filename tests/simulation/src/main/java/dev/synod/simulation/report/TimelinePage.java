package dev.synod.simulation.report;

import com.google.gson.Gson;
import dev.synod.paxos.Role;
import dev.synod.simulation.port.TraceKind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Shows a run as a single HTML file: machines as lanes, messages as arrows, and faults as marks. The page can
 * be zoomed and filtered, and shows details for the element under the pointer.
 */
public final class TimelinePage {
    private static final String TEMPLATE = "timeline.html";

    private TimelinePage() {}

    /**
     * Creates the page.
     *
     * @param title heading as plain text
     * @param summary lines below the heading as plain text
     */
    public static String of(TimelineRecorder recorder, String title, String summary) {
        return template().replace("/*DATA*/", data(recorder, title, summary));
    }

    /** The data of the page. Gson escapes {@code <}, so no text can end the script that contains it. */
    private static String data(TimelineRecorder recorder, String title, String summary) {
        return new Gson().toJson(new Data(title, summary, recorder.dropped(), recorder.machines(),
                List.of(TraceKind.values()), recorder.rows().stream().map(TimelinePage::row).toList(),
                recorder.roles().stream().map(TimelinePage::role).toList()));
    }

    @SuppressWarnings("UnusedVariable") // Gson reads the components
    private record Data(String title, String summary, long dropped, int machines, List<TraceKind> kinds,
            List<List<Object>> rows, List<List<Object>> roles) {}

    /** Number, microseconds, kind, machine, peer, source, text, state. */
    private static List<Object> row(TimelineRecorder.Row row) {
        return List.of(row.number(), row.timeNanos() / 1_000, row.kind().ordinal(), row.machine(), row.peer(),
                row.source(), row.text(), row.state());
    }

    /** Machine, microseconds, role. */
    private static List<Object> role(TimelineRecorder.RoleChange change) {
        Role role = change.role();
        return List.of(change.machine(), change.timeNanos() / 1_000, role == null ? "" : role.name());
    }

    private static String template() {
        try (InputStream in = TimelinePage.class.getResourceAsStream(TEMPLATE)) {
            if (in == null) {
                throw new IllegalStateException(TEMPLATE + " is missing beside " + TimelinePage.class);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
