package dev.synod.bench.cluster;

import dev.synod.launcher.Certificate;
import dev.synod.launcher.Credentials;

/** The network between the members of a cluster, and between them and their clients. */
public enum Network {
    /** Clients use no TLS. */
    LOOPBACK("127.0.0.1", "127.0.0.1"),
    /** The link with a delay, which the benchmark must have created. Clients use TLS as the members do. */
    DISTANT("0.0.0.0", Certificate.ADDRESS);

    /** The address on which members listen. */
    final String listened;
    /** The address at which others reach them. */
    final String dialled;

    Network(String listened, String dialled) {
        this.listened = listened;
        this.dialled = dialled;
    }

    Credentials ofClients(Credentials ofMembers) {
        return this == LOOPBACK ? new Credentials.None() : ofMembers;
    }
}
