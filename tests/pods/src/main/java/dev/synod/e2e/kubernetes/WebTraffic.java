package dev.synod.e2e.kubernetes;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Two clients of the Service of a {@link WebExample} that never retry. One opens a connection for each
 * request. The other keeps its connection until the server has closed it, as a pool does. Each request
 * contains the time at which it was sent, so the log of nginx also shows the requests that arrived but whose
 * answers did not.
 */
public final class WebTraffic implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(50);
    /** A node without power sends no error. */
    private static final int CONNECT_MILLIS = 2_000;
    private static final int ANSWER_MILLIS = 20_000;
    private static final Pattern LOGGED = Pattern.compile("GET /\\?sent=(-?\\d+) ");

    private final Map<String, Pod> pods = new HashMap<>();
    private final List<InputStream> logs = new ArrayList<>();
    private final Supplier<String> state;
    private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();
    /** For each pod, the time at which the latest request in its log was sent. */
    private final Map<String, Long> logged = new ConcurrentHashMap<>();
    private final Set<String> ended = ConcurrentHashMap.newKeySet();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;
    private long measuredFromNanos;

    /** @param reused whether its connection was used before */
    private record Answer(String pod, long sentNanos, long receivedNanos, boolean reused) {}

    WebTraffic(String service, List<Pod> present, PodAccess access, Supplier<String> state) {
        this.state = state;
        for (Pod pod : present) {
            InputStream log = access.log(pod, ClusterUnderTest.APP);
            pods.put(pod.getMetadata().getName(), pod);
            logs.add(log);
            Thread.ofPlatform().daemon().start(() -> read(pod.getMetadata().getName(), log));
        }
        start(service, List.of(true, false));
    }

    /**
     * Calls any nginx that answers with a line, and reads no logs.
     *
     * @param withPool whether the second client runs too
     */
    public WebTraffic(String service, boolean withPool) {
        this.state = () -> service;
        start(service, withPool ? List.of(true, false) : List.of(false));
    }

    private void start(String service, List<Boolean> clients) {
        for (boolean keeps : clients) {
            Thread.ofPlatform().daemon().start(() -> call(service, keeps));
        }
    }

    private void read(String pod, InputStream log) {
        BufferedReader lines = new BufferedReader(new InputStreamReader(log, US_ASCII));
        try {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Matcher request = LOGGED.matcher(line);
                if (request.find()) {
                    logged.merge(pod, Long.parseLong(request.group(1)), Math::max);
                }
            }
        } catch (IOException e) {
            // The pod is gone, or the clients were closed.
        }
        ended.add(pod);
    }

    private void call(String service, boolean keeps) {
        while (!closed) {
            long sent = System.nanoTime();
            try (Connection connection = new Connection()) {
                connection.open(service, 80);
                boolean reused = false;
                do {
                    sent = reused ? System.nanoTime() : sent;
                    String pod = connection.get("/?sent=" + System.nanoTime());
                    answers.add(new Answer(pod, sent, System.nanoTime(), reused));
                    LockSupport.parkNanos(PAUSE.toNanos());
                    reused = true;
                } while (keeps && !closed && connection.isOpen());
            } catch (IOException e) {
                failures.add("%s, %s: %s".formatted(Instant.now(), keeps ? "kept" : "new", e));
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private static final class Connection implements AutoCloseable {
        private final SocketChannel channel = SocketChannel.open();
        private final Socket socket = channel.socket();
        private boolean isLast;

        Connection() throws IOException {}

        void open(String address, int port) throws IOException {
            socket.connect(new InetSocketAddress(address, port), CONNECT_MILLIS);
            socket.setSoTimeout(ANSWER_MILLIS);
        }

        /** What a pool checks before it uses a connection. A reset counts as a failure. */
        boolean isOpen() throws IOException {
            channel.configureBlocking(false);
            boolean isOpen = !isLast && channel.read(ByteBuffer.allocate(1)) == 0;
            channel.configureBlocking(true);
            return isOpen;
        }

        /** Returns the body, which is one line. */
        String get(String path) throws IOException {
            socket.getOutputStream()
                    .write("GET %s HTTP/1.1\r\nHost: web\r\n\r\n".formatted(path).getBytes(US_ASCII));
            String text = "";
            byte[] buffer = new byte[1_024];
            while (!text.matches("(?s).*\r\n\r\n.+\n")) {
                int length = socket.getInputStream().read(buffer);
                if (length < 0) {
                    throw new EOFException("the connection was closed");
                }
                text += new String(buffer, 0, length, US_ASCII);
            }
            isLast = text.contains("Connection: close");
            return text.substring(text.indexOf("\r\n\r\n")).strip();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    /** The pods that have answered, in the order of their first answers. */
    public List<String> leaders() {
        return answers.stream().sorted(Comparator.comparingLong(Answer::receivedNanos)).map(Answer::pod)
                .distinct().toList();
    }

    /** Waits until the clients use open connections to a first leader, and returns it. Figures begin then. */
    public String awaitLeader() {
        await("answers through the Service", () -> answers.stream().filter(Answer::reused).count() > 20);
        failures.clear();
        measuredFromNanos = System.nanoTime();
        return leaders().getLast();
    }

    /** Waits for the answer of the leader after this one, and returns it. */
    public String awaitSuccessor(String pod) {
        await("a successor of " + pod, () -> !leaders().getLast().equals(pod));
        return leaders().get(leaders().indexOf(pod) + 1);
    }

    /** Waits until nginx has ended in a pod, so that its log is complete. */
    public void awaitEnd(String pod) {
        await("the end of " + pod, () -> ended.contains(pod));
    }

    private void await(String what, Supplier<Boolean> condition) {
        Waiting.until(what, PATIENCE, condition::get, () -> "%d answers of %s; failures: %s\n%s"
                .formatted(answers.size(), leaders(), failures.stream().limit(5).toList(), state.get()));
    }

    /** The node of a pod that existed when the clients started. */
    public String nodeOf(String pod) {
        return Objects.requireNonNull(pods.get(pod)).getSpec().getNodeName();
    }

    /**
     * Checks that no leader got a request that was sent after the first answer of its successor.
     *
     * @return for each handover, the time between the last answer of one and the first of the other
     */
    public List<Duration> judge() {
        awaitAnswers();
        List<String> leaders = leaders();
        List<Duration> gaps = new ArrayList<>();
        for (int i = 1; i < leaders.size(); i++) {
            String old = leaders.get(i - 1);
            long firstNanos =
                    of(leaders.get(i)).stream().mapToLong(Answer::receivedNanos).min().orElseThrow();
            assertThat(of(old)).as("the answers of %s before %s", old, leaders.get(i))
                    .allMatch(answer -> answer.sentNanos() < firstNanos);
            assertThat(logged.get(old)).as("the last request in the log of " + old).isLessThan(firstNanos);
            gaps.add(Duration.ofNanos(
                    firstNanos - of(old).stream().mapToLong(Answer::receivedNanos).max().orElseThrow()));
        }
        assertThat(gaps).as("handovers").isNotEmpty();
        return gaps;
    }

    /** Waits until new requests are answered, and returns the number of all answers. */
    public int awaitAnswers() {
        long from = System.nanoTime();
        await("more answers", () -> answers.stream().filter(it -> it.sentNanos() > from).count() > 20);
        return answers.size();
    }

    /** The requests that have failed. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /** The longest time that a successful request took, with its connection. */
    public Duration longestWait() {
        return Duration.ofNanos(answers.stream().filter(it -> it.sentNanos() - measuredFromNanos > 0)
                .mapToLong(it -> it.receivedNanos() - it.sentNanos()).max().orElseThrow());
    }

    private List<Answer> of(String pod) {
        return answers.stream().filter(answer -> answer.pod().equals(pod)).toList();
    }

    @Override
    public void close() throws IOException {
        closed = true;
        for (InputStream log : logs) {
            log.close();
        }
    }
}
