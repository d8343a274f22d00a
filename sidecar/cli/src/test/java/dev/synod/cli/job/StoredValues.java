package dev.synod.cli.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.member.Answer;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.state.Command;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.time.Duration;
import java.util.List;

/** Stores values without the API, which refuses the records of jobs. */
final class StoredValues {
    private StoredValues() {}

    /** Gives one text to keys with their namespace. */
    static void put(LoopbackMember member, List<String> keys, String text) {
        var puts = Command.Commit.of(Request.NONE, keys.stream()
                .map(key -> new Operation.Put(key, Bytes.of(text.getBytes(UTF_8))))
                .toArray(Operation[]::new));
        assertThat(member.node().coordinator().submit(puts, Duration.ofMinutes(1)).join())
                .isInstanceOfSatisfying(Answer.Replied.class,
                        answer -> assertThat(answer.reply()).isInstanceOf(Reply.Committed.class));
    }
}
