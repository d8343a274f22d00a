package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.agent.Upstream;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.ILoggerFactory;
import org.slf4j.event.LoggingEvent;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.helpers.NOP_FallbackServiceProvider;
import org.slf4j.helpers.SubstituteLoggerFactory;

/** What the sidecars in this JVM have logged about their connections since this object was created. */
public final class AgentLog {
    private static final SubstituteLoggerFactory RECORDED = new SubstituteLoggerFactory();

    private final int earlier = RECORDED.getEventQueue().size();

    /** The logging backend of the tests. All other logs go nowhere. */
    public static final class Backend extends NOP_FallbackServiceProvider {
        @Override
        public ILoggerFactory getLoggerFactory() {
            return name -> name.equals(Upstream.class.getName()) || name.endsWith(".RequestFrames")
                    ? RECORDED.getLogger(name)
                    : NOPLogger.NOP_LOGGER;
        }
    }

    /**
     * Waits until an agent has logged why it cannot use a member.
     *
     * @param port the member's port on loopback, which distinguishes tests that run at the same time
     * @param reason a part of the reason
     */
    public void awaitReason(int port, String reason) {
        Pattern line = Pattern.compile(":" + port + ": [^;]*" + Pattern.quote(reason));
        await().atMost(Cluster.PATIENCE)
                .untilAsserted(() -> assertThat(messages()).anyMatch(line.asPredicate()));
    }

    /** The messages so far, without their arguments. */
    public List<String> messages() {
        return RECORDED.getEventQueue().stream().skip(earlier).map(LoggingEvent::getMessage).toList();
    }
}
