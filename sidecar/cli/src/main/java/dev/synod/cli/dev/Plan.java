package dev.synod.cli.dev;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.api.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.UUID;
import java.util.function.ToIntFunction;

/**
 * The members of a local cluster. They are chosen once and stored before anything else.
 *
 * @param cluster its identity
 * @param name its name in messages
 * @param members its members, voters first
 */
record Plan(UUID cluster, String name, List<MemberPlan> members) {
    private static final String HEAD = "synod local cluster 1";

    Plan {
        members = List.copyOf(members);
    }

    /** Creates the plan of a new cluster. */
    static Plan of(ClusterFile file) {
        List<MemberPlan> members = new ArrayList<>();
        for (int i = 0; i < file.voters(); i++) {
            members.add(new MemberPlan("member-" + i, UUID.randomUUID(), true, Ports.ofMember(i)));
        }
        return new Plan(UUID.randomUUID(), file.name(), members).withObservers(file.observers());
    }

    /** Returns the same with this number of observers. Existing ones are kept. */
    Plan withObservers(int count) {
        List<MemberPlan> all = new ArrayList<>(members);
        for (int i = all.size() - voters().size(); i < count; i++) {
            all.add(new MemberPlan("observer-" + i, UUID.randomUUID(), false, Ports.ofMember(all.size())));
        }
        return new Plan(cluster, name, all);
    }

    /** Returns the same with another port for each member's peers, such as that of a proxy. */
    Plan dialedAt(ToIntFunction<MemberPlan> port) {
        return new Plan(cluster, name, members.stream().map(m -> new MemberPlan(
                m.name(), m.id(), m.voter(), m.ports(), port.applyAsInt(m))).toList());
    }

    List<MemberPlan> voters() {
        return members.stream().filter(MemberPlan::voter).toList();
    }

    List<MemberPlan> observers() {
        return members.stream().filter(member -> !member.voter()).toList();
    }

    // File format: one line for the cluster, and one for each member.

    void write(Path file) throws IOException {
        StringBuilder text = new StringBuilder(HEAD).append('\n');
        text.append("cluster ").append(cluster).append(' ').append(name).append('\n');
        for (MemberPlan member : members) {
            text.append(member.voter() ? "voter " : "observer ").append(member.id()).append(' ')
                    .append(member.name());
            member.ports().all().forEach(port -> text.append(' ').append(port));
            text.append('\n');
        }
        DurableFile.write(file, text.toString());
    }

    static Plan read(Path file) throws IOException {
        List<String> lines = TextFile.read(file).lines().toList();
        try {
            if (!lines.getFirst().equals(HEAD)) {
                throw new IllegalArgumentException("it begins with '" + lines.getFirst() + "'");
            }
            String[] cluster = lines.get(1).split(" ", 3);
            List<MemberPlan> members = new ArrayList<>();
            for (String line : lines.subList(2, lines.size())) {
                String[] words = line.split(" ", -1);
                Ports ports = Ports.of(Arrays.stream(words).skip(3).map(Integer::valueOf).toList());
                members.add(new MemberPlan(words[2], UUID.fromString(words[1]), words[0].equals("voter"),
                        ports));
            }
            return new Plan(UUID.fromString(cluster[1]), cluster[2], members);
        } catch (IllegalArgumentException | IndexOutOfBoundsException | NoSuchElementException e) {
            throw new CommandException(ExitStatus.DATA,
                    "%s is not what synodctl dev wrote (%s): name another folder"
                            .formatted(file, e.getMessage()),
                    e);
        }
    }
}
