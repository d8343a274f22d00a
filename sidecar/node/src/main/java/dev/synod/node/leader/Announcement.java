package dev.synod.node.leader;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.node.core.HostPort;
import dev.synod.node.tls.PeerSecurity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.Base64;

/**
 * Where routes find the leader. It is the value of the election: {@code ADDRESS KEY SIGNATURE}. Any client
 * that wins the election can proclaim a value, so an agent signs it with the certificate of its team. The
 * signature covers the election and the fencing token, so a copy is useless for any other leadership.
 *
 * @param token the fencing token of the leadership
 * @param address of the gate's port for links
 * @param key that of the leader's {@link LinkHandshake}
 */
record Announcement(long token, InetSocketAddress address, String key) {
    private static final int CHARACTERS_MAX = 32 << 10;

    /** @param election its name with its namespace */
    String sign(String election, PeerSecurity security) throws GeneralSecurityException {
        String text = new HostPort(address.getAddress().getHostAddress(), address.getPort()) + " " + key;
        return text + " " + Base64.getEncoder().encodeToString(security.sign(signed(election, token, text)));
    }

    /** Reads a value, and throws unless an agent of the same team has signed it for this leadership. */
    static Announcement verify(String value, String election, long token, PeerSecurity security)
            throws GeneralSecurityException {
        String[] words = value.length() > CHARACTERS_MAX ? new String[0] : value.split(" ", 4);
        HostPort host = words.length == 3 ? HostPort.parse(words[0]) : null;
        if (host == null) {
            throw new GeneralSecurityException("its value is not that of an agent with a route");
        }
        try {
            security.verifyTeam(signed(election, token, words[0] + " " + words[1]),
                    Base64.getDecoder().decode(words[2]));
            InetAddress address = InetAddress.ofLiteral(host.host());
            if (security == PeerSecurity.NONE && !address.isLoopbackAddress()) {
                throw new GeneralSecurityException("without TLS, a route leads only to loopback");
            }
            return new Announcement(token, new InetSocketAddress(address, host.port()), words[1]);
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException("its value is damaged", e);
        }
    }

    private static byte[] signed(String election, long token, String text) {
        return String.join("\n", "synod route 1", election, Long.toString(token), text).getBytes(UTF_8);
    }
}
