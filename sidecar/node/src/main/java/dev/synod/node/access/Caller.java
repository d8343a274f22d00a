package dev.synod.node.access;

import dev.synod.node.tls.CertificateNames;
import dev.synod.node.tls.PeerRole;
import dev.synod.state.Label;
import dev.synod.state.Limits;
import java.nio.file.attribute.UserPrincipal;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The client that sent a call.
 *
 * @param name its name in the rules, for example {@code container:app}; empty if the client has proved none
 * @param proof the proof of the name
 * @param key the key for its rules: the name, or the user of a Unix socket, because rules may contain the
 *     name or the number of a user
 * @param namespace the Kubernetes namespace in its certificate; empty unless it is the agent of a binding
 */
@SuppressWarnings("ImmutableRecord") // principals are values
public record Caller(String name, Proof proof, Object key, String namespace) {
    /** The name of the client with the one token that all containers share. */
    public static final String APPLICATION_NAME = "application";

    /** A client that has proved no name. */
    public static final Caller UNKNOWN = new Caller("", Proof.NONE, "");

    /** A client that has sent no token in a protocol in which tokens are optional. */
    public static final Caller ANONYMOUS = new Caller("anonymous", Proof.NONE, "anonymous");

    /** The client with the token of {@code --token-file}. */
    static final Caller APPLICATION = new Caller(
            APPLICATION_NAME, Proof.TOKEN, APPLICATION_NAME);

    /** An agent without a name in its certificate. */
    public static final Caller AGENT = new Caller("agent:default", Proof.CERTIFICATE, "agent:default");

    /** Another member, or a probe of this member. Access rules do not apply to them. */
    public static final Caller MEMBER = new Caller("member", Proof.CERTIFICATE, Caller.class);

    /** Prefix of the URI that contains the name in the certificate of an agent. */
    private static final String CLIENT_URI = "urn:synod:client:";

    private Caller(String name, Proof proof, Object key) {
        this(name, proof, key, "");
    }

    public static Caller container(String name) {
        String whole = "container:" + name;
        return new Caller(whole, Proof.TOKEN, whole);
    }

    /** The client of a Unix socket, by its user. */
    public static Caller user(UserPrincipal user) {
        return new Caller("user:" + user.getName(), Proof.SOCKET, user);
    }

    /** The agent to which a certificate was issued. */
    public static Caller agent(X509Certificate certificate) {
        List<String> names = CertificateNames.after(CLIENT_URI, certificate);
        String whole =
                names.isEmpty() || names.getFirst().isEmpty() ? AGENT.name : "agent:" + names.getFirst();
        return new Caller(whole, Proof.CERTIFICATE, whole,
                String.join(",", CertificateNames.after(PeerRole.AGENT_OF_NAMESPACE, certificate)));
    }

    /**
     * The sorted labels of a new session of this client: those that it asks for, and its namespace, which it
     * cannot choose. If the client needs all labels for itself, the namespace is left out, and the caller
     * refuses the session.
     */
    public List<Label> sessionLabels(List<Label> asked) {
        List<Label> labels = new ArrayList<>(asked);
        labels.removeIf(label -> label.key().equals(Label.KUBERNETES_NAMESPACE));
        if (!namespace.isEmpty() && labels.size() < Limits.LABELS_MAX) {
            labels.add(new Label(Label.KUBERNETES_NAMESPACE, namespace));
        }
        labels.sort(Comparator.comparing(Label::key));
        return List.copyOf(labels);
    }

    /** Whether the client has proved a name. */
    public boolean isNamed() {
        return proof != Proof.NONE;
    }

    /** The name in messages and in the log. */
    public String shownName() {
        return name.isEmpty() ? "unknown" : name;
    }
}
