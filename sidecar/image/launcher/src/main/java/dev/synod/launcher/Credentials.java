package dev.synod.launcher;

import dev.synod.admin.port.AdminPort;
import java.io.IOException;
import java.util.List;

/** The credentials of members and of their administrators. */
public sealed interface Credentials permits Certificate, Credentials.None {
    /** Settings for a member or an agent. */
    List<String> flags();

    /** A connection to the admin port of a member. */
    AdminPort adminPort(String address) throws IOException;

    /** No encryption, which members allow only on loopback. */
    record None() implements Credentials {
        @Override
        public List<String> flags() {
            return List.of("--insecure-peers");
        }

        @Override
        public AdminPort adminPort(String address) {
            return new AdminPort(address);
        }
    }
}
