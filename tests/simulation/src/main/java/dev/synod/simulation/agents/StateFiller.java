package dev.synod.simulation.agents;

import dev.synod.bytes.Bytes;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import java.util.List;

/** Clients without a session that fill the state with values, and delete them again. */
final class StateFiller {
    static final long STATE_BYTES = 256 << 10;

    private static final int VALUES_IN_A_SECOND = 16;
    private static final int VALUE_BYTES = 1_200;
    private static final KeyRange OF_TEAM = KeyRange.prefix("team/value-");
    private static final KeyRange OF_OTHERS = KeyRange.prefix("other-");

    private final Pods pods;
    private final PromiseOracle promises;
    private final Pod pod;
    private final int namespaces;
    private final int valuesOfTeamBelow;
    private int valuesOfTeam;
    private int values;

    StateFiller(Pods pods, PromiseOracle promises, Pod pod, int namespaces, int valuesOfTeamBelow) {
        this.pods = pods;
        this.promises = promises;
        this.pod = pod;
        this.namespaces = namespaces;
        this.valuesOfTeamBelow = valuesOfTeamBelow;
    }

    /** Adds the values of a second: first for the team, which may exceed its share, and then for others. */
    void fill() {
        valuesOfTeam = values == 0 ? pods.random().below(valuesOfTeamBelow) : valuesOfTeam;
        for (int i = 0; i < VALUES_IN_A_SECOND; i++, values++) {
            String prefix = values < valuesOfTeam
                    ? OF_TEAM.from()
                    : OF_OTHERS.from() + values % namespaces + "/";
            send(new Operation.Put(prefix + values, Bytes.of(new byte[VALUE_BYTES])));
        }
    }

    /** Deletes those values, if there are any. */
    void clear() {
        values = 0;
        for (KeyRange keys : List.of(OF_TEAM, OF_OTHERS)) {
            if (!promises.state().firstValues(keys, 1, 0).isEmpty()) {
                send(new Operation.Delete(keys));
            }
        }
    }

    private void send(Operation operation) {
        pods.send(pod, Command.Commit.of(Request.NONE, operation));
    }
}
