package dev.synod.agent.framing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.synod.agent.framing.Conversation.Farewell;
import dev.synod.agent.framing.Conversation.Step;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Conversations whose bytes are split at any place. Each character of a text is one byte. */
final class ConversationTest {
    private static final int SEEDS = 500;
    private static final long DRAIN_NANOS = 3_000_000_000L;
    private static final String GET = "GET / HTTP/1.1||";
    private static final String OK = "HTTP/1.1 200 OK|Content-Length: 2||ok";
    private static final String PREFACE = "PRI * HTTP/2.0||SM||";
    /** Pairs of a request and its response. A bar is the end of a line. */
    private static final List<String> EXCHANGES = List.of(
            GET, OK,
            "HEAD / HTTP/1.1||", "HTTP/1.1 200 OK|Content-Length: 9||",
            "GET /" + "x".repeat(300) + " HTTP/1.1|Cookie: " + "y".repeat(300) + "||",
            "HTTP/1.1 304|Transfer-Encoding: chunked||",
            "POST / HTTP/1.1|content-LENGTH:\t18 |Expect: 100-continue||" + GET,
            "HTTP/1.1 100 Continue||HTTP/1.1 103 Hints|Link: a||HTTP/1.1 204 None||",
            "PUT / HTTP/1.1|Transfer-Encoding: Chunked||A;a=b|0||abcde|0||",
            "HTTP/1.1 200 OK|Transfer-Encoding: chunked||1|\0|0|Sum: 1||",
            "GET / HTTP/1.0\nConnection: Keep-Alive\n\n",
            "HTTP/1.0 200 OK\nConnection: keep-alive\nContent-Length: 0\n\n",
            "GET / HTTP/1.1|Connection: Upgrade, HTTP2-Settings|Upgrade: h2c||", OK);

    private Conversation talk = new Conversation(true, 0);
    private Random random = new Random(0);
    private long nowNanos;
    private Runnable beforeEachPiece = () -> {};

    private void forEachSeed(Runnable test) {
        for (int seed = 0; seed < SEEDS; seed++) {
            talk = new Conversation(true, 0);
            random = new Random(seed * 7_919L);
            nowNanos = 0;
            beforeEachPiece = () -> {};
            assertThatCode(test::run).as("seed %s", seed).doesNotThrowAnyException();
        }
    }

    /** Returns what the other side gets. */
    private String say(boolean isClient, String text) {
        ByteBuffer all = ISO_8859_1.encode(text.replace("|", "\r\n"));
        var passed = new StringBuilder();
        int at = 0;
        do {
            beforeEachPiece.run();
            int end = Math.min(all.limit(), at + 1 + random.nextInt(1 << random.nextInt(8)));
            ByteBuffer piece = all.duplicate().position(at).limit(end);
            if (isClient) {
                talk.fromClient(piece, nowNanos);
            }
            passed.append(ISO_8859_1.decode(isClient ? piece : talk.fromServer(piece, nowNanos)));
            at = end;
        } while (at < all.limit());
        return passed.toString().replace("\r\n", "|");
    }

    private Step step() {
        return talk.step(true, nowNanos);
    }

    private void end(Farewell farewell) {
        talk.end(farewell, DRAIN_NANOS, nowNanos + 2 * DRAIN_NANOS);
    }

    private static String frame(int type, int flags, int stream, String payload) {
        return "\0\0%c%c%c\0\0\0%c%s".formatted(payload.length(), type, flags, stream, payload);
    }

    @Test
    void aClientMovesExactlyAfterTheLastAnswerAlsoWithPipelining() {
        forEachSeed(() -> {
            var requests = new StringBuilder();
            var responses = new StringBuilder();
            for (int i = random.nextInt(4); i >= 0; i--) {
                int index = 2 * random.nextInt(EXCHANGES.size() / 2);
                requests.append(EXCHANGES.get(index));
                responses.append(EXCHANGES.get(index + 1));
            }
            talk.moveOn();
            assertThat(step()).isEqualTo(Step.MOVE);
            say(true, requests.substring(0, 1));
            beforeEachPiece = () -> assertThat(step()).isEqualTo(Step.CONTINUE);

            assertThat(say(true, requests.substring(1))).isEqualTo(requests.substring(1));
            assertThat(talk.readsClient()).isFalse();
            assertThat(say(false, responses.toString())).isEqualTo(responses.toString());

            assertThat(talk.step(false, 0)).isEqualTo(Step.CONTINUE);
            assertThat(step()).isEqualTo(Step.MOVE_ON_DEMAND);
        });
    }

    @Test
    void onlyTheLastAnswerOfAPodThatLeavesSaysClose() {
        forEachSeed(() -> {
            end(Farewell.PATIENT);
            say(true, GET + GET);

            String earlier = OK + "HTTP/1.1 100 Go||HTTP/1.1 204 No|";
            assertThat(say(false, earlier + "connection: keep-alive||"))
                    .isEqualTo(earlier + "Connection: close|connection-Original: keep-alive||");
            assertThat(step()).isEqualTo(Step.CLOSE);
        });
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            GET, HTTP/1.1 204 No|Connection: close||,                                 CLOSE,      false
            GET / HTTP/1.0||, OK,                                                     CLOSE,      false
            GET, HTTP/1.1 200 Until the end||text,                                    CONTINUE,   false
            PUT / HTTP/1.1|Content-Length: 9||early, OK,                              CONTINUE,   false
            GET, HTTP/1.1 200 A|Content-Type: text/event-stream; charset=utf-8||,     CONTINUE,   true
            POST / HTTP/1.1||, HTTP/1.1 200 A|Content-Type: text/event-stream||,      CONTINUE,   false
            GET, HTTP/1.1 101 A|Upgrade: WebSocket||frames,                           CONTINUE,   true
            GET, HTTP/1.1 101 A|Upgrade: tcp||,                                       CUT_SILENT, false
            CONNECT a:1 HTTP/1.1||, OK,                                               CUT_SILENT, false
            PUT / HTTP/1.1|Expect: 100-continue|Content-Length: 9||, OK,              CUT_SILENT, false
            PUT / HTTP/1.1|Content-Length: 0|Content-Length: 0||, OK,                 CUT_SILENT, false
            PUT / HTTP/1.1|Content-Length : 0||, OK,                                  CUT_SILENT, false
            PUT / HTTP/1.1|Content-Length: +0||, OK,                                  CUT_SILENT, false
            PUT / HTTP/1.1|A: b| folded||, OK,                                        CUT_SILENT, false
            PUT / HTTP/1.1|Content-Length: 5|Transfer-Encoding: chunked||0||, OK,     CUT_SILENT, false
            PROXY TCP4 a b 1 2|GET, OK,                                               CUT_SILENT, false
            GET, OKOK,                                                                CUT_SILENT, false
            *1|$4|PING|, +PONG|,                                                      CUT_SILENT, false
            '', 220 ready|,                                                           CUT_SILENT, false
            """)
    void noOtherConnectionMoves(String client, String server, Step afterSilence, boolean isStream) {
        say(true, client.replaceFirst("GET$", GET));
        say(false, server.replace("OK", OK));
        talk.moveOn();
        end(Farewell.NONE);

        assertThat(talk.isStream()).isEqualTo(isStream);
        assertThat(talk.step(true, DRAIN_NANOS - 1)).isIn(Step.CONTINUE, Step.CLOSE);
        assertThat(talk.step(true, DRAIN_NANOS)).isEqualTo(afterSilence);
        assertThat(talk.step(false, 2 * DRAIN_NANOS)).isEqualTo(Step.CUT_LATE);
    }

    @Test
    void aRouteThatDoesNotMoveItsClientIsToldToCloseAndCanSendNothingMore() {
        talk.end(Farewell.DEFERRED, DRAIN_NANOS, DRAIN_NANOS);
        say(true, GET);
        assertThat(say(false, OK)).isEqualTo(OK);
        assertThat(step()).isEqualTo(Step.CONTINUE);
        say(true, GET);
        nowNanos = DRAIN_NANOS / 2;

        assertThat(say(false, "HTTP/1.1 200 OK|")).endsWith("Connection: close|");
        assertThat(talk.readsClient()).isFalse();
    }

    @Test
    void aFormerLeaderMustNotPauseButItsClientMayReadForAWholeDrain() {
        say(true, "PUT / HTTP/1.1|Content-Length: 9||");
        talk.endWithFormerLeader(4 * DRAIN_NANOS, 0);
        nowNanos = DRAIN_NANOS;
        say(true, "more");
        assertThat(step()).isEqualTo(Step.CUT_LATE);
        say(false, "HTTP/1.1 200 OK||");
        assertThat(step()).isEqualTo(Step.CONTINUE);

        nowNanos = 4 * DRAIN_NANOS - 1;
        talk.waitedForClient(nowNanos);
        assertThat(step()).isEqualTo(Step.CONTINUE);
        nowNanos++;
        assertThat(step()).isEqualTo(Step.CUT_LATE);
    }

    @Test
    void aClientThatStillUploadsLingersUntilTheEndOfADrain() {
        say(true, "PUT / HTTP/1.1|Expect: 100-continue|Content-Length: 4||");
        say(false, "HTTP/1.1 100 Go||HTTP/1.1 413 No|Content-Length: 1||");
        assertThat(talk.hasLastAnswer()).isFalse();
        say(false, "x");
        assertThat(talk.hasLastAnswer()).isTrue();
        long usualNanos = talk.lingersUntilNanos(0);

        end(Farewell.NONE);
        assertThat(talk.lingersUntilNanos(0)).isEqualTo(2 * DRAIN_NANOS).isGreaterThan(usualNanos);
        say(true, "body");
        assertThat(talk.lingersUntilNanos(0)).isEqualTo(usualNanos);
        assertThat(talk.hasLastAnswer()).isFalse();
    }

    @Test
    void withoutRecognitionHttpIsLikeAnyOtherProtocol() {
        talk = new Conversation(false, 0);
        say(true, GET);
        talk.moveOn();
        end(Farewell.PROMPT);

        assertThat(say(false, OK)).isEqualTo(OK);
        assertThat(step()).isEqualTo(Step.CONTINUE);
    }

    @Test
    void http2GetsItsGoAwayBetweenTwoFramesAndEndsAfterItsStreams() {
        String warning = frame(7, 0, 0, "\177\377\377\377\0\0\0\0");
        String settings = frame(4, 0, 0, "");
        List<String> frames = List.of(settings, frame(1, 0, 1, "head") + frame(9, 4, 1, "more"),
                frame(0, 1, 1, "x".repeat(100)), frame(3, 0, 5, "code"));
        forEachSeed(() -> {
            String all = String.join("", frames);
            int early = random.nextInt(settings.length() + 1); // the server may speak first
            int drain = random.nextInt(early, all.length() + 1);
            String heard = say(false, all.substring(0, early));
            say(true, PREFACE + settings + frame(1, 5, 1, "a") + frame(1, 4, 3, "b") + frame(1, 5, 5, "c"));
            heard += say(false, all.substring(early, drain));
            end(Farewell.NONE);
            heard += say(false, all.substring(drain));

            int boundary = settings.length();
            for (int i = 1; boundary < drain; i++) {
                boundary += frames.get(i).length();
            }
            assertThat(heard).isEqualTo(all.substring(0, boundary) + warning + all.substring(boundary));
            say(true, frame(3, 0, 3, "code"));
            assertThat(say(false, "")).as("a stream may be on its way").isEmpty();
            say(true, frame(1, 5, 7, "late"));
            nowNanos = DRAIN_NANOS;
            beforeEachPiece = () -> assertThat(step()).isEqualTo(Step.CONTINUE);
            String last = frame(1, 1, 7, "end") + frame(9, 4, 7, "");
            assertThat(say(false, last)).isEqualTo(last + frame(7, 0, 0, "\0\0\0\7\0\0\0\0"));
            assertThat(talk.readsClient()).isFalse();
            assertThat(step()).isEqualTo(Step.CLOSE);
        });
    }

    @Test
    void theRequestOfAnUpgradeIsTheFirstStreamOfHttp2() {
        String settings = frame(4, 0, 0, "");
        String agreement = "HTTP/1.1 101 Go|Upgrade: h2c||" + settings;
        forEachSeed(() -> {
            int early = random.nextInt(5); // the server may agree before it has the whole body
            say(true, "POST / HTTP/1.1|Upgrade: h2c|Content-Length: 4||" + "body".substring(0, early));
            talk.moveOn();
            end(Farewell.PROMPT);
            assertThat(say(false, agreement)).isEqualTo(agreement);
            assertThat(talk.readsClient()).isTrue();
            say(true, "body".substring(early) + PREFACE + settings);

            assertThat(say(false, "")).isEqualTo(frame(7, 0, 0, "\177\377\377\377\0\0\0\0"));
            nowNanos = DRAIN_NANOS;
            assertThat(say(false, "")).isEmpty();
            assertThat(say(false, frame(1, 5, 1, "a"))).endsWith(frame(7, 0, 0, "\0\0\0\1\0\0\0\0"));
            assertThat(step()).isEqualTo(Step.CLOSE);
        });
    }

    @Test
    void theGoAwayOfAServerGetsNoSecondOne() {
        say(true, PREFACE);
        say(false, frame(4, 0, 0, "") + frame(7, 0, 0, "\0".repeat(8)));
        end(Farewell.NONE);

        assertThat(say(false, "")).isEmpty();
    }

    @Test
    void damagedBytesPassUnchangedAndTheirSplitsChangeNoDecision() {
        List<String> texts = new ArrayList<>(EXCHANGES);
        texts.addAll(List.of(PREFACE + frame(1, 5, 1, "a"), frame(4, 0, 0, "") + frame(1, 5, 1, "b")));
        forEachSeed(() -> {
            for (int i = 0; i < texts.size(); i += 2) {
                String client = damaged(texts.get(i));
                String server = damaged(texts.get(i + 1));
                Set<Step> steps = new HashSet<>();
                for (int split = 0; split < 3; split++) {
                    talk = new Conversation(true, 0);
                    assertThat(say(true, client)).isEqualTo(client);
                    assertThat(say(false, server)).isEqualTo(server);
                    talk.moveOn();
                    end(Farewell.NONE);
                    steps.add(talk.step(true, DRAIN_NANOS));
                }
                assertThat(steps).hasSize(1);
            }
        });
    }

    private String damaged(String text) {
        var damaged = new StringBuilder(text);
        for (int i = random.nextInt(3); i > 0; i--) {
            int at = random.nextInt(damaged.length());
            char other = random.nextBoolean()
                    ? (char) random.nextInt(256)
                    : text.charAt(random.nextInt(text.length()));
            damaged.replace(at, at + random.nextInt(3), String.valueOf(other).repeat(1 << random.nextInt(8)));
        }
        return damaged.toString().replace("\r\n", "|");
    }
}
