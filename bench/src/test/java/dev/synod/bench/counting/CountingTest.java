package dev.synod.bench.counting;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.util.Arrays;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

final class CountingTest {
    private static final int BYTES = 1 << 20;

    /** Allocates in itself, and in the JDK. */
    public static final class Subject implements IntConsumer {
        private byte[] last = new byte[0];

        @Override
        public void accept(int times) {
            for (int i = 0; i < times; i++) {
                allocate();
            }
            last = Arrays.copyOf(last, BYTES);
        }

        private void allocate() {
            last = new byte[BYTES];
        }
    }

    private static final class Loader extends ClassLoader {
        Loader() {
            super(CountingTest.class.getClassLoader());
        }

        Class<?> define(byte[] bytes) {
            return defineClass(null, bytes, 0, bytes.length);
        }
    }

    @Test
    void countsRunsAndChargesEachMethodForItselfAndForTheJdk() throws Exception {
        try (InputStream file = Subject.class.getResourceAsStream("CountingTest$Subject.class")) {
            Class<?> counted = new Loader().define(Counting.counted(file.readAllBytes(), true));
            var subject = (IntConsumer) counted.getConstructor().newInstance();
            Counts.pays(0);
            Counts.reset();
            subject.accept(3);
        }

        assertThat(Counts.text().lines().map(line -> line.split(" ", -1)).map(words -> "%s runs, %d MiB: %s"
                .formatted(words[0], Long.parseLong(words[1]) / BYTES, words[2].replaceAll(".*\\.", ""))))
                .containsExactly("1 runs, 1 MiB: accept(I)V", "3 runs, 3 MiB: allocate()V");
    }
}
