package dev.synod.bench.cluster;

import dev.synod.launcher.Certificate;
import dev.synod.launcher.Credentials;
import java.util.List;
import java.util.stream.IntStream;

/** The network between the members of a cluster, and between them and their clients. */
public enum Network {
    /** Clients use no TLS. */
    LOOPBACK("127.0.0.1", "127.0.0.1"),
    /** Clients use TLS as the members do. */
    ENCRYPTED("127.0.0.1", "127.0.0.1"),
    /**
     * Each member has a zone of its own. The link between zones has a delay, and the benchmark must have
     * created it. Clients know all members, and use TLS as the members do.
     */
    DISTANT("0.0.0.0", Certificate.ADDRESS);

    /** The address of this machine on the link with the delay. */
    public static final String NEAR_END = "192.0.2.1";

    /** The address on which members listen. */
    final String listened;
    /** The address at which others reach them. */
    final String dialled;

    Network(String listened, String dialled) {
        this.listened = listened;
        this.dialled = dialled;
    }

    /** The addresses that a client beside this member gets, if the members have consecutive ports. */
    List<String> addresses(int beside, int members, int firstPort) {
        return IntStream.range(0, members).filter(member -> this == DISTANT || member == beside)
                .mapToObj(member -> (member == beside ? LOOPBACK : this).dialled + ":" + (firstPort + member))
                .toList();
    }

    Credentials ofClients(Credentials ofMembers) {
        return this == LOOPBACK ? new Credentials.None() : ofMembers;
    }
}
