package dev.synod.simulation;

import dev.synod.simulation.agents.AgentsSubject;
import dev.synod.simulation.agents.Theme;
import dev.synod.simulation.coordination.CoordinationSubject;
import dev.synod.simulation.coordination.CoordinationText;
import dev.synod.simulation.coordination.SlownessSubject;
import dev.synod.simulation.port.Subject;
import dev.synod.simulation.register.RegisterCodec;
import dev.synod.simulation.register.RegisterSubject;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The subjects. */
enum SubjectKind {
    /** The consensus core alone, with registers. */
    REGISTER,
    /** The whole member. */
    COORDINATION,
    /** Applications and agents in front of whole members. */
    AGENTS,
    /** Whole members with the default timing, whose only problem is slowness. */
    SLOWNESS,
    /** Applications, agents and members, of which a minority stays bad to the end. */
    MINORITY,
    /** Applications and agents, whose ways to a working cluster fail. */
    REACH,
    /** Agents that run an HTTP job. */
    JOBS,
    /** The replicas of a group, under all faults. */
    GROUPS,
    /** The replicas of a group, with one change or fault at a time. */
    BALANCE,
    /** Sets of locks and bound keys, with small limits and resets of connections. */
    HOLDS;

    /** All subjects, for a batch without {@code --subject}. */
    static final List<SubjectKind> ALL = List.of(values());

    /** The name on the command line. */
    String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The subject with this name; null if there is none. */
    static @Nullable SubjectKind named(String text) {
        return Arrays.stream(values()).filter(kind -> kind.text().equals(text)).findFirst().orElse(null);
    }

    /** Creates a new subject for one run. */
    Subject subject() {
        return switch (this) {
            case REGISTER -> new RegisterSubject();
            case COORDINATION -> new CoordinationSubject();
            case AGENTS -> new AgentsSubject(Theme.ALL_FAULTS);
            case SLOWNESS -> new SlownessSubject();
            case MINORITY -> new AgentsSubject(Theme.MINORITY);
            case REACH -> new AgentsSubject(Theme.REACH);
            case JOBS -> new AgentsSubject(Theme.JOBS);
            case GROUPS -> new AgentsSubject(Theme.GROUPS);
            case BALANCE -> new AgentsSubject(Theme.BALANCE);
            case HOLDS -> new AgentsSubject(Theme.HOLDS);
        };
    }

    /** The text of a client's request. */
    String clientText(byte[] request) {
        return switch (this) {
            case REGISTER -> RegisterCodec.decodeRequest(request).input().toString();
            case COORDINATION, AGENTS, SLOWNESS, MINORITY, REACH, JOBS, GROUPS, BALANCE, HOLDS ->
                    CoordinationText.of(request);
        };
    }
}
