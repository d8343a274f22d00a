package dev.synod.state.pages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.SeededRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SortedPagesTest {
    /** Pages that {@link SortedPages#memoryOf} does not count. */
    private static final int UNCOUNTED_PAGES = 14;

    private final SeededRandom random = new SeededRandom(1);
    private final TreeMap<Integer, byte[]> model = new TreeMap<>();
    private PagePool pool = new PagePool(PagePool.PAGE_BYTES_MIN, true);
    private SortedPages pages = new SortedPages(pool);

    private record Open(Capture capture, List<byte[]> expected) {}

    @ParameterizedTest
    @CsvSource({"256, 24", "256, 300", "1000, 200", "8192, 60", "8192, 3000"})
    void randomChangesHaveTheEffectsThatTheyHaveInATreeMap(int pageBytes, int lengthMax) {
        usePagesOf(pageBytes);
        List<Open> open = new ArrayList<>();
        for (int step = 0; step < 12_000; step++) {
            boolean grows = step / 2_000 % 2 == 0;
            int key = random.below(1_500);
            if (random.chance(grows ? 0.8 : 0.1)) {
                put(key, random.below(lengthMax));
            } else if (random.chance(0.2)) {
                overwrite(key);
            } else {
                remove(key);
            }
            if (random.chance(0.002)) {
                pages.seek(probe(key)).removeAllBefore();
                model.headMap(key).clear();
            }
            checkAround(random.below(1_500));
            if (random.chance(0.004)) {
                open.add(new Open(pages.capture(), List.copyOf(model.values())));
            }
            if (!open.isEmpty() && random.chance(0.004)) {
                checkAndClose(open.remove(random.below(open.size())));
            }
        }
        open.forEach(SortedPagesTest::checkAndClose);
        List.copyOf(model.keySet()).forEach(this::remove);
        assertThat(pages.size()).isZero();
        assertThat(pool.livePages()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 20000", "300, 4000", "900, 1500", "1030, 1500", "9000, 200"})
    void thePagesNeverTakeMoreMemoryThanTheirElementsAreCharged(int length, int count) {
        usePagesOf(PagePool.PAGE_BYTES);
        long charged = 0;
        for (int key = count; key > 0; key--) {
            charged += SortedPages.memoryOf(put(key, length).length);
            checkWithin(charged);
        }
        for (int stride : new int[] {7, 3, 2, 1}) {
            for (int key = 0; key <= count; key += stride) {
                charged -= model.containsKey(key) ? SortedPages.memoryOf(model.get(key).length) : 0;
                remove(key);
                checkWithin(charged);
            }
        }
    }

    private void checkWithin(long charged) {
        long taken = (pool.livePages() - UNCOUNTED_PAGES) * (PagePool.PAGE_BYTES * 101L / 100);
        assertThat(taken).isLessThanOrEqualTo(charged);
    }

    @Test
    void thePagesOfAClosedCaptureAreReused() {
        rewriteAll();
        for (int round = 0; round < 2; round++) {
            rewriteAllDuringACapture();
        }
        long created = pool.createdPages();
        for (int round = 0; round < 5; round++) {
            rewriteAllDuringACapture();
        }
        assertThat(pool.createdPages()).isEqualTo(created);
        pool.trim();
        rewriteAllDuringACapture();
        assertThat(pool.createdPages()).isGreaterThan(created);
    }

    private void rewriteAllDuringACapture() {
        var open = new Open(pages.capture(), List.copyOf(model.values()));
        rewriteAll();
        checkAndClose(open);
    }

    private void rewriteAll() {
        for (int key = 0; key < 1_000; key++) {
            put(key, 10);
        }
    }

    @Test
    void anotherThreadReadsAndClosesCapturesWhileTheElementsChange() {
        rewriteAll();
        for (int round = 0; round < 30; round++) {
            var open = new Open(pages.capture(), List.copyOf(model.values()));
            var read = CompletableFuture.runAsync(() -> checkAndClose(open));
            for (int i = 0; i < 300; i++) {
                put(random.below(1_000), random.below(100));
            }
            read.join();
        }
        checkAndClose(new Open(pages.capture(), List.copyOf(model.values())));
    }

    @Test
    void aCursorCannotBeUsedAfterAChangeOrAfterItsCapture() {
        put(1, 5);
        Cursor old = pages.first();
        Capture capture = pages.capture();
        Cursor captured = capture.first();
        put(2, 5);
        assertThatThrownBy(old::read).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(captured::remove).hasMessage("a capture cannot be changed");
        capture.close();
        assertThatThrownBy(captured::read).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(capture::first).hasMessage("the capture is closed");
    }

    private void usePagesOf(int pageBytes) {
        pool = new PagePool(pageBytes, true);
        pages = new SortedPages(pool);
    }

    /** Some keys begin with padding, so that they do not fit into the head of a large element. */
    private static int keyBytesOf(int key) {
        return 1 + (key % 5 == 0 ? key % 100 : 0) + Integer.BYTES;
    }

    private static Probe probe(int key) {
        return (array, from) -> Integer.compare(key,
                new ByteReader(array, from + 1 + array[from], array.length).readInt());
    }

    private byte[] put(int key, int length) {
        var element = new ByteWriter(0);
        int padding = keyBytesOf(key) - 1 - Integer.BYTES;
        element.writeByte(padding);
        element.writeBytes(new byte[padding], 0, padding);
        element.writeInt(key);
        fill(element, length);
        Cursor cursor = pages.seek(probe(key));
        if (cursor.isAt(probe(key))) {
            cursor.replace(element, keyBytesOf(key));
        } else {
            cursor.insert(element, keyBytesOf(key));
        }
        byte[] bytes = element.toArray();
        model.put(key, bytes);
        return bytes;
    }

    private void fill(ByteWriter writer, int length) {
        int first = random.below(256);
        for (int i = 0; i < length; i++) {
            writer.writeByte(first + i % 251);
        }
    }

    private void overwrite(int key) {
        byte[] before = model.get(key);
        if (before == null) {
            return;
        }
        int offset = (int) random.between(keyBytesOf(key), before.length);
        var bytes = new ByteWriter(0);
        fill(bytes, random.below(before.length - offset + 1));
        Cursor cursor = pages.seek(probe(key));
        cursor.overwrite(offset, bytes);
        byte[] after = before.clone();
        System.arraycopy(bytes.array(), 0, after, offset, bytes.size());
        model.put(key, after);
        assertThat(cursor.copy(offset, bytes.size())).isEqualTo(bytes.toArray());
    }

    private void remove(int key) {
        Cursor cursor = pages.seek(probe(key));
        assertThat(cursor.isAt(probe(key))).isEqualTo(model.containsKey(key));
        if (model.remove(key) != null) {
            cursor.remove();
        }
    }

    private void checkAround(int key) {
        Cursor cursor = pages.seek(probe(key));
        checkAt(cursor, model.ceilingEntry(key));
        cursor.previous();
        checkAt(cursor, model.lowerEntry(key));
        cursor.next();
        checkAt(cursor, model.ceilingEntry(key));
    }

    private static void checkAt(Cursor cursor, Map.Entry<Integer, byte[]> expected) {
        assertThat(cursor.exists()).isEqualTo(expected != null);
        if (expected != null) {
            assertThat(Arrays.equals(cursor.read().readBytes(cursor.length()).array(), expected.getValue()))
                    .isTrue();
        }
    }

    private static void checkAndClose(Open open) {
        var actual = new ByteWriter(0);
        var expected = new ByteWriter(0);
        try (Capture capture = open.capture()) {
            assertThat(capture.size()).isEqualTo(open.expected().size());
            for (Cursor cursor = capture.first(); cursor.exists(); cursor.next()) {
                cursor.copyTo(actual, 0, cursor.length());
            }
        }
        open.expected().forEach(element -> expected.writeBytes(element, 0, element.length));
        assertThat(Arrays.mismatch(actual.toArray(), expected.toArray())).isEqualTo(-1);
    }
}
