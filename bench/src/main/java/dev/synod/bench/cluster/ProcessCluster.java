package dev.synod.bench.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** A system whose members form a cluster when they are started. */
abstract class ProcessCluster implements Cluster {
    /** The members, which the constructors of subclasses add. */
    final List<ServerProcess> servers = new ArrayList<>();

    @Override
    public int members() {
        return servers.size();
    }

    /** The numbers of the members, in the order in which one more client tries them. */
    List<Integer> shuffledMembers() {
        List<Integer> order = new ArrayList<>(IntStream.range(0, members()).boxed().toList());
        Collections.shuffle(order);
        return order;
    }

    @Override
    public void create() throws IOException {
        for (ServerProcess server : servers) {
            server.start();
        }
    }

    @Override
    public void start(int member) throws IOException {
        servers.get(member).start();
    }

    @Override
    public ProcessHandle process(int member) {
        return servers.get(member).handle();
    }

    @Override
    public void close() {
        servers.forEach(ServerProcess::end);
    }
}
