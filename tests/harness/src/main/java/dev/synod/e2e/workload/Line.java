package dev.synod.e2e.workload;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One line in the history of a run of the workload.
 *
 * @param run the id of this start of the process; a restarted container gets another one
 * @param pod the name of the pod
 * @param sequence the number of the line in its run, starting at 0 and without gaps
 * @param nanos the value of {@link System#nanoTime} for this line, which is comparable between processes on
 *     one machine
 * @param wallMillis the time of the machine's clock at the same moment
 * @param entry the content
 */
public record Line(String run, String pod, long sequence, long nanos, long wallMillis, Entry entry) {
    private static final Gson GSON = new Gson();
    private static final Map<String, Class<? extends Entry>> ENTRIES = Map.of(
            "begin", Entry.Begin.class, "call", Entry.Call.class, "return", Entry.Return.class,
            "held", Entry.Held.class, "led-by", Entry.LedBy.class, "session", Entry.Session.class,
            "guaranteed", Entry.Guaranteed.class, "session-guaranteed", Entry.SessionGuaranteed.class,
            "changed", Entry.Changed.class, "end", Entry.End.class);

    /** Formats the line, without a line break. */
    public String encode() {
        JsonObject json = new JsonObject();
        json.addProperty("run", run);
        json.addProperty("pod", pod);
        json.addProperty("sequence", sequence);
        json.addProperty("nanos", nanos);
        json.addProperty("wallMillis", wallMillis);
        json.addProperty("type", typeOf(entry));
        json.add("entry", GSON.toJsonTree(entry, entry.getClass()));
        return GSON.toJson(json);
    }

    private static String typeOf(Entry entry) {
        for (Map.Entry<String, Class<? extends Entry>> each : ENTRIES.entrySet()) {
            if (each.getValue() == entry.getClass()) {
                return each.getKey();
            }
        }
        throw new IllegalStateException(entry.getClass() + " needs a name for histories");
    }

    /**
     * Parses a line.
     *
     * @return null if the text is not a line of a history, but other output of the container or an incomplete
     *     line
     */
    public static @Nullable Line decode(String text) {
        if (!text.startsWith("{\"run\":")) {
            return null;
        }
        try {
            JsonObject json = JsonParser.parseString(text).getAsJsonObject();
            Class<? extends Entry> type = ENTRIES.get(json.get("type").getAsString());
            return type == null
                    ? null
                    : new Line(json.get("run").getAsString(), json.get("pod").getAsString(),
                            json.get("sequence").getAsLong(), json.get("nanos").getAsLong(),
                            json.get("wallMillis").getAsLong(), GSON.fromJson(json.get("entry"), type));
        } catch (JsonParseException | IllegalStateException | NullPointerException cut) {
            return null; // the process was killed while it wrote this line
        }
    }
}
