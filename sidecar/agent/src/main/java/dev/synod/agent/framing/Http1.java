package dev.synod.agent.framing;

import dev.synod.agent.framing.Http1Messages.Event;
import java.nio.ByteBuffer;

/** Pairs the requests and responses of a connection, as long as that can be HTTP/1. */
final class Http1 {
    private final Http1Messages requests = new Http1Messages();
    private final Http1Messages responses = new Http1Messages();
    /** The requests whose final response lacks some of its headers. */
    private int unanswered;
    /** For each of them, from the lowest bit on, whether its method is HEAD. */
    private long heads;
    private boolean hasRequest;
    private boolean isUnclear;
    private boolean isWebSocket;
    private boolean isUpgraded;
    private boolean keepsAlive = true;
    private boolean hasAnnouncedClose;

    /** After an upgrade to HTTP/2, this consumes only the rest of its request. */
    void fromClient(ByteBuffer bytes) {
        while (bytes.hasRemaining() && !isUnclear && !isWebSocket
                && !(isUpgraded && requests.isBetweenMessages())) {
            Event event = requests.read(bytes);
            isUnclear = event == Event.UNCLEAR;
            if (event == Event.START_LINE) {
                isUnclear = requests.status != 0 || requests.isConnect || unanswered == Long.SIZE;
                heads |= (requests.isHead ? 1L : 0L) << unanswered;
                unanswered++;
                hasRequest = true;
            } else if (event == Event.HEAD) {
                keepsAlive &= requests.keepsAlive();
                requests.beginBody();
            }
        }
    }

    /** @param announcesClose whether the last response that is due must be the last of the connection */
    void fromServer(ByteBuffer bytes, boolean announcesClose, Insertions insertions) {
        while (bytes.hasRemaining() && !isUnclear && !isWebSocket && !isUpgraded) {
            switch (responses.read(bytes)) {
                case START_LINE -> {
                    isUnclear = responses.status == 0 || unanswered == 0;
                    if (announcesClose && unanswered == 1 && responses.status >= 200) {
                        insertions.add(bytes.position(), "Connection: close\r\n");
                        hasAnnouncedClose = true;
                    }
                }
                case CONNECTION -> {
                    // Some clients read only the last of two such headers. Its beginning may have been sent.
                    if (hasAnnouncedClose) {
                        insertions.add(bytes.position() - 1, "-Original");
                    }
                }
                case HEAD -> endHead();
                case UNCLEAR -> isUnclear = true;
                case NONE -> {}
            }
        }
    }

    private void endHead() {
        int status = responses.status;
        if (status == 101) {
            isWebSocket = responses.isWebSocket;
            isUpgraded = responses.isH2c && unanswered == 1;
            isUnclear = !isWebSocket && !isUpgraded;
        } else if (status == 100 && unanswered == 1) {
            requests.expectsContinue = false;
        } else if (status >= 200) {
            if ((heads & 1) == 0 && status != 204 && status != 304) {
                responses.beginBody();
            }
            heads >>>= 1;
            unanswered--;
            keepsAlive &= responses.keepsAlive() && !hasAnnouncedClose;
            // Such a client may or may not send the rest of its body.
            isUnclear = unanswered == 0 && requests.expectsContinue && !requests.isBetweenMessages();
        }
    }

    boolean isRecognized() {
        return hasRequest && !isUnclear && !isUpgraded;
    }

    /** Whether the bytes that this no longer consumes are HTTP/2. */
    boolean isUpgraded() {
        return isUpgraded;
    }

    /** Whether the next byte of the client would begin a request. */
    boolean awaitsRequest() {
        return isRecognized() && !isWebSocket && requests.isBetweenMessages();
    }

    boolean isAnswered() {
        return isRecognized() && unanswered == 0 && responses.isBetweenMessages();
    }

    boolean isIdle() {
        return awaitsRequest() && isAnswered();
    }

    /** Only a GET subscribes to events. The answer to another method ends, and cannot be requested again. */
    boolean isStream() {
        return isWebSocket
                || isRecognized() && unanswered == 0 && requests.isGet && responses.isEventStream
                        && !responses.isBetweenMessages();
    }

    boolean keepsAlive() {
        return keepsAlive;
    }

    boolean hasAnnouncedClose() {
        return hasAnnouncedClose;
    }
}
