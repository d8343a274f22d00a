package dev.synod.image;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces the time zones of a runtime by those of the package tzdata, because those of a JDK can be months
 * old. The JDK does not include its own compiler for them. This reads the files of RFC 9636, and writes the
 * offsets from 1970 to 2099, which is all that schedules need. It uses only the JDK.
 */
public final class ZoneData {
    private static final int LAST_YEAR = 2099;
    private static final String NAME = "(?:<[^>]*>|[A-Za-z]+)";
    private static final String TIME = "([-+]?[0-9:]+)";
    private static final String DAY = ",M([0-9]+)\\.([0-9])\\.([0-9])(?:/" + TIME + ")?";
    private static final Pattern RULE = Pattern.compile(NAME + TIME + NAME + TIME + "?" + DAY + DAY);

    private ZoneData() {}

    /**
     * With {@code write FOLDER FILE}, replaces the zones in the file {@code tzdb.dat} by those in a folder
     * such as {@code /usr/share/zoneinfo}. With {@code check FOLDER}, compares the zones of this JVM with
     * them.
     */
    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[1]);
        List<String> source = Files.readAllLines(folder.resolve("tzdata.zi"));
        Map<String, NavigableMap<Long, Integer>> zones = new TreeMap<>();
        for (String line : source) {
            String[] words = line.split(" ", -1);
            String name = words[0].equals("Z") ? words[1] : words[0].equals("L") ? words[2] : "";
            // A link may have no file of its own, because Debian and Ubuntu keep old names in tzdata-legacy.
            if (!name.isEmpty() && !name.equals("Factory") && Files.exists(folder.resolve(words[1]))) {
                zones.put(name, offsets(Files.readAllBytes(folder.resolve(words[1]))));
            }
        }
        if (arguments[0].equals("check")) {
            zones.forEach(ZoneData::check);
            return;
        }
        Path file = Path.of(arguments[2]);
        Map<String, ByteBuffer> rules = read(file); // keeps the names that only the JDK has
        for (Map.Entry<String, NavigableMap<Long, Integer>> zone : zones.entrySet()) {
            rules.put(zone.getKey(), serialized(zone.getValue()));
        }
        write(file, source.getFirst().replace("# version ", ""), rules);
    }

    private static void check(String name, NavigableMap<Long, Integer> offsets) {
        offsets.forEach((from, offset) -> {
            if (ZoneId.of(name).getRules().getOffset(Instant.ofEpochSecond(from)).getTotalSeconds()
                    != offset) {
                throw new IllegalStateException("%s has a wrong offset at %s".formatted(name, from));
            }
        });
    }

    /** The offsets of a zone in seconds, by the time from which they apply. */
    private static NavigableMap<Long, Integer> offsets(byte[] bytes) {
        ByteBuffer file = ByteBuffer.wrap(bytes);
        int header = blockEnd(file, 0, 4); // the first block has times of 32 bits
        int count = file.getInt(header + 32);
        int times = header + 44;
        int types = times + count * 9;
        NavigableMap<Long, Integer> offsets = new TreeMap<>(Map.of(0L, file.getInt(types)));
        for (int i = 0; i < count; i++) {
            offsets.put(Math.max(0, file.getLong(times + i * 8)),
                    file.getInt(types + Byte.toUnsignedInt(file.get(times + count * 8 + i)) * 6));
        }
        int footer = blockEnd(file, header, 8);
        extend(offsets, new String(bytes, footer, bytes.length - footer, US_ASCII).strip());
        int previous = Integer.MIN_VALUE;
        for (var each = offsets.values().iterator(); each.hasNext();) {
            int offset = each.next();
            if (offset == previous) {
                each.remove(); // only the name has changed
            }
            previous = offset;
        }
        return offsets;
    }

    private static int blockEnd(ByteBuffer file, int header, int timeBytes) {
        return header + 44 + file.getInt(header + 20) + file.getInt(header + 24)
                + file.getInt(header + 28) * (timeBytes + 4) + file.getInt(header + 32) * (timeBytes + 1)
                + file.getInt(header + 36) * 6 + file.getInt(header + 40);
    }

    /** Adds the changes of a rule such as {@code CET-1CEST,M3.5.0,M10.5.0/3} after the last listed one. */
    private static void extend(NavigableMap<Long, Integer> offsets, String text) {
        if (!text.contains(",")) {
            return;
        }
        Matcher rule = RULE.matcher(text);
        if (!rule.matches()) {
            throw new IllegalStateException("the rule %s has an unknown form".formatted(text));
        }
        int standard = -seconds(rule.group(1));
        int summer = rule.group(2) == null ? standard + 3_600 : -seconds(rule.group(2));
        long listed = offsets.lastKey();
        NavigableMap<Long, Integer> changes = new TreeMap<>();
        for (int year = 1970; year <= LAST_YEAR; year++) {
            changes.put(localSeconds(year, rule, 3) - standard, summer);
            changes.put(localSeconds(year, rule, 7) - summer, standard);
        }
        offsets.putAll(changes.tailMap(listed, false));
    }

    private static long localSeconds(int year, Matcher rule, int group) {
        int week = Integer.parseInt(rule.group(group + 1));
        DayOfWeek day = DayOfWeek.SUNDAY.plus(Integer.parseInt(rule.group(group + 2)));
        return LocalDate.of(year, Integer.parseInt(rule.group(group)), 1)
                .with(TemporalAdjusters.dayOfWeekInMonth(week == 5 ? -1 : week, day))
                .toEpochSecond(LocalTime.MIDNIGHT, ZoneOffset.UTC)
                + seconds(Objects.requireNonNullElse(rule.group(group + 3), "2"));
    }

    private static int seconds(String time) {
        String[] parts = (time.replaceFirst("^[-+]", "") + ":0:0").split(":", -1);
        return (time.startsWith("-") ? -1 : 1) * (Integer.parseInt(parts[0]) * 3_600
                + Integer.parseInt(parts[1]) * 60 + Integer.parseInt(parts[2]));
    }

    /** The serialized form of {@link java.time.zone.ZoneRules}, with all offsets as standard ones. */
    private static ByteBuffer serialized(NavigableMap<Long, Integer> offsets) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeByte(1);
        for (int list = 0; list < 2; list++) { // the standard offsets, and those of the clocks
            out.writeInt(offsets.size() - 1);
            for (long time : offsets.tailMap(0L, false).keySet()) {
                long quarters = (time + 4_575_744_000L) / 900; // since 1825
                if (time % 900 == 0) {
                    out.writeByte((int) (quarters >> 16));
                    out.writeShort((int) quarters);
                } else {
                    out.writeByte(255);
                    out.writeLong(time);
                }
            }
            for (int offset : offsets.values()) {
                out.writeByte(offset % 900 == 0 ? offset / 900 : 127);
                if (offset % 900 != 0) {
                    out.writeInt(offset);
                }
            }
        }
        out.writeByte(0); // no rules for later years
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    private static Map<String, ByteBuffer> read(Path file) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
        if (in.readByte() != 1 || !in.readUTF().equals("TZDB") || in.readShort() != 1) {
            throw new IOException(file + " has an unknown format");
        }
        in.readUTF(); // the version
        List<String> names = new ArrayList<>();
        for (int count = in.readShort(); count > 0; count--) {
            names.add(in.readUTF());
        }
        List<ByteBuffer> rules = new ArrayList<>();
        for (int count = in.readShort(); count > 0; count--) {
            rules.add(ByteBuffer.wrap(in.readNBytes(in.readShort())));
        }
        Map<String, ByteBuffer> zones = new TreeMap<>();
        for (int count = in.readShort(); count > 0; count--) {
            zones.put(names.get(in.readShort()), rules.get(in.readShort()));
        }
        return zones;
    }

    private static void write(Path file, String version, Map<String, ByteBuffer> zones) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeByte(1);
        out.writeUTF("TZDB");
        out.writeShort(1);
        out.writeUTF(version);
        out.writeShort(zones.size());
        for (String name : zones.keySet()) {
            out.writeUTF(name);
        }
        List<ByteBuffer> rules = zones.values().stream().distinct().toList();
        out.writeShort(rules.size());
        for (ByteBuffer rule : rules) {
            byte[] content = new byte[rule.remaining()];
            rule.get(0, content);
            out.writeShort(content.length);
            out.write(content);
        }
        out.writeShort(zones.size());
        int index = 0;
        for (ByteBuffer rule : zones.values()) {
            out.writeShort(index++);
            out.writeShort(rules.indexOf(rule));
        }
        out.writeShort(0); // aliases, which only translated names of zones use
        Files.write(file, bytes.toByteArray());
    }
}
