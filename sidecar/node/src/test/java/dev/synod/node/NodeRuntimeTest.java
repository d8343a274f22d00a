package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class NodeRuntimeTest {
    @Test
    void onlyMembersWithEpollPollAndOnlyIfThatIsNotTurnedOff() throws StartException {
        Settings member = Settings.defaults();
        assertThat(NodeRuntime.polls(member)).isTrue();
        assertThat(NodeRuntime.polls(member.with(Setting.POLLING, "false"))).isFalse();
        assertThat(NodeRuntime.polls(member.with(Setting.FORM, "agent"))).isFalse();
        assertThat(NodeRuntime.polls(member.with(Setting.NATIVE_SOCKET, "synod.sock"))).isFalse();
    }
}
