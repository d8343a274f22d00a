package dev.synod.node.tls;

import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agents of other Kubernetes namespaces that a member accepts. A team keeps its certificate when it is
 * removed, so the certificate alone is not enough: a file must also list it among the {@link Teams}.
 * Without the file, no such agent is accepted. The file lies beside the authorities, in a Secret that members
 * already have, so the first entry needs no restart.
 */
final class AllowedAgents {
    private static final Logger LOG = LoggerFactory.getLogger(AllowedAgents.class);
    private static final String FILE = "allowed-agents";

    private final Path file;
    private volatile Teams listed = Teams.NONE;
    private volatile Teams allowed;
    private List<String> lines = List.of();
    private boolean isUnreadable;

    /**
     * Reads the file beside {@code authorities}.
     *
     * @throws StartException if a team has no Synod namespace. Release 0.11.0 serves such a team, so its
     *     upgrade must stop at the first member, and not cut the team off
     */
    AllowedAgents(Path authorities) throws StartException {
        file = authorities.resolveSibling(FILE);
        refresh();
        allowed = listed;
        for (String line : lines) {
            if (line.strip().split("\\s+", -1).length == 2) {
                throw new StartException(ExitCode.CONFIGURATION, """
                        the line "%s" of %s has no Synod namespace; add the one that the team uses as a \
                        third column. With an operator, set spec.agents.allow[].synodNamespace"""
                        .formatted(line, file));
            }
        }
    }

    /**
     * Puts the last content of the file into force. Close the connections of removed agents in the same task
     * of the event loop. Otherwise single calls on them would be refused, and a client whose resignation was
     * refused would stay the leader without knowing it.
     */
    void apply() {
        allowed = listed;
    }

    /** The teams that are in force. */
    Teams teams() {
        return allowed;
    }

    /** Reads the file again. If that fails, the previous agents stay allowed. May block. */
    synchronized void refresh() {
        try {
            List<String> found = read();
            isUnreadable = false;
            if (!found.equals(lines)) {
                lines = found;
                listed = Teams.parse(found, why -> LOG.error("a part of {} admits no agent: {}", file, why));
                LOG.info("agents of {} other namespaces are allowed, as listed in {}", listed.agents().size(),
                        file);
            }
        } catch (IOException e) {
            if (!isUnreadable) {
                LOG.error("{} cannot be read, so the same agents as before are allowed: {}", file,
                        e.toString());
            }
            isUnreadable = true;
        }
    }

    private List<String> read() throws IOException {
        try {
            return Files.readAllLines(file);
        } catch (NoSuchFileException e) {
            // The kubelet replaces the folder behind the file, so one attempt may miss a file that exists.
            return Files.exists(file) ? lines : List.of();
        }
    }

    /** Why a client is refused; null if it is allowed, or is no such agent. Any thread may call this. */
    @Nullable
    String refusal(@Nullable SSLSession session) {
        X509Certificate certificate = RoleCheck.certificateOf(session);
        if (certificate == null) {
            return null;
        }
        List<String> namespaces = CertificateNames.after(PeerRole.AGENT_OF_NAMESPACE, certificate);
        if (namespaces.isEmpty()) {
            return null;
        }
        String namespace = String.join(",", namespaces);
        String name = String.join(",", CertificateNames.after("urn:synod:client:", certificate));
        return allowed.synodNamespace(namespace, name) != null
                ? null
                : "spec.agents.allow of the cluster does not list the namespace %s with the name %s"
                        .formatted(namespace, name);
    }
}
