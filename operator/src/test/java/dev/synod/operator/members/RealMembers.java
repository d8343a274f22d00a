package dev.synod.operator.members;

import static org.awaitility.Awaitility.await;

import dev.synod.node.Node;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.node.testing.PortBlock;
import dev.synod.node.tls.CertificateFiles;
import dev.synod.operator.act.CertificateProblems;
import dev.synod.operator.act.MemberIssuer;
import dev.synod.operator.members.MemberAdmin.Target;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.Names;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.Slot;
import dev.synod.operator.tls.Authorities;
import dev.synod.operator.tls.CertificateAuthority;
import dev.synod.operator.tls.Holder;
import dev.synod.operator.tls.KeyMaterial;
import dev.synod.operator.tls.MemberCertificates;
import dev.synod.operator.tls.MemberCertificates.Applicant;
import dev.synod.operator.tls.Subject;
import dev.synod.state.Level;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Members that run as in pods: each has its own loopback address, the same ports, TLS with files, and the
 * host names of Kubernetes, which only the members can resolve.
 */
final class RealMembers implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(60);
    static final Latch.Start START = new Latch.Start(Level.KNOWN, 1_795_000_000_000_000L);
    private static final int MEMBERS_MAX = 8;
    private static final int OBSERVERS_FROM = 100;
    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    final Names names = new Names("orders", "shop");
    final CertificateAuthority authority =
            CertificateAuthority.create("orders", Instant.now(), new SecureRandom());
    final UUID cluster = UUID.randomUUID();
    final List<UUID> initial = new ArrayList<>();
    final SortedMap<Slot, String> hosts = new ConcurrentSkipListMap<>();
    final SortedMap<Slot, Node> nodes = new TreeMap<>();
    final MemberAdmin admin = new MemberAdmin();
    final KeyMaterial operator = Clusters.issue(Holder.OPERATOR, names, authority, Instant.now());
    private final MemberIssuer issuer = new MemberIssuer(
            admin, new MemberCertificates(new SecureRandom()),
            new CertificateProblems(InstantSource.system()), InstantSource.system());
    private final Path folder;
    /** The number of the first address. Clusters that run at the same time have different addresses. */
    private final int firstAddress = CLUSTERS.getAndIncrement() * MEMBERS_MAX % (12 * MEMBERS_MAX);
    /** Not chosen by the kernel, which could give the same number to another port of a member. */
    private final PortBlock block = PortBlock.reserve();
    private final int adminPort = block.ports().get(0);
    private final int peerPort = block.ports().get(1);
    /** Whether members find each other. The operator uses addresses, and reaches them anyway. */
    volatile boolean resolves = true;

    RealMembers(Path folder) throws IOException {
        this.folder = folder;
    }

    /** Starts a member. The first time, its volume is empty. */
    void start(Slot slot) throws StartException, IOException {
        boolean votes = slot.equals(Slot.voter(slot.ordinal()));
        String host = OwnAddress.of(firstAddress + slot.ordinal() + (votes ? 0 : OBSERVERS_FROM));
        Path own = Files.createDirectories(folder.resolve(names.pod(slot)));
        show(slot, Clusters.issue(Holder.MEMBERS, names, authority, Instant.now()),
                authority.material().certificate());
        var files = new CertificateFiles(
                own.resolve("tls.crt"), own.resolve("tls.key"), own.resolve("ca.crt"));
        Settings settings = LoopbackMember.secured(
                LoopbackMember.settings(own.resolve("volume"), names.pod(slot), host), files)
                .with(Setting.LISTEN_PEERS, host + ":" + peerPort)
                .with(Setting.LISTEN_ADMIN, host + ":" + adminPort);
        Node node = Node.start(settings, (code, message, cause) -> {
            throw new AssertionError(message, cause);
        }, address -> {
            Slot there = names.slotOfAddress(address.host());
            String known = there == null || !resolves ? null : hosts.get(there);
            if (known == null) {
                throw new UnknownHostException(address.host());
            }
            return new InetSocketAddress(known, address.port());
        });
        hosts.put(slot, host);
        nodes.put(slot, node);
    }

    /** Writes the content of a member's Secret. A running member reads it automatically. */
    void show(Slot slot, KeyMaterial material, String trusted) throws IOException {
        Path own = folder.resolve(names.pod(slot));
        Files.writeString(own.resolve("ca.crt"), trusted);
        Files.writeString(own.resolve("tls.key"), material.key());
        Files.writeString(own.resolve("tls.crt"), material.certificate());
    }

    /** Starts voters that do not run yet. */
    void startVoters(int count) throws StartException, IOException {
        for (int ordinal = 0; ordinal < count; ordinal++) {
            start(Slot.voter(ordinal));
            initial.add(UUID.randomUUID());
        }
    }

    /** Creates a cluster from them, like the operator. */
    void begin() {
        for (int ordinal = 0; ordinal < initial.size(); ordinal++) {
            admin.format(target(), Slot.voter(ordinal), cluster, initial.get(ordinal), initial, START);
        }
        for (int ordinal = 0; ordinal < initial.size(); ordinal++) {
            admin.activate(target(), Slot.voter(ordinal), cluster);
        }
        await().atMost(PATIENCE).until(() -> {
            var confirmed = admin.look(target()).confirmed();
            return confirmed != null && confirmed.leader() != null && confirmed.established();
        });
    }

    /** Starts a cluster with this number of voters, and waits until it serves requests. */
    static RealMembers running(Path folder, int voters) throws StartException, IOException {
        RealMembers members = new RealMembers(folder);
        try {
            members.startVoters(voters);
            members.begin();
            return members;
        } catch (RuntimeException | StartException | IOException e) {
            members.close();
            throw e;
        }
    }

    /** Answers the certificate requests of members once, like the operator. */
    SortedMap<Slot, Applicant> issue() {
        var seen = admin.look(target());
        issuer.keep(authorities(), target(), seen);
        return seen.applicants();
    }

    /** The same for one member, which reports the new certificate. */
    Applicant issue(Slot slot) {
        var seen = admin.look(target());
        Applicant applicant = seen.applicants().get(slot);
        if (applicant == null) {
            return new Applicant(new UUID(0, 0), "", "");
        }
        issuer.keep(authorities(), target(), slot, applicant, MemberIssuer.allOwn(seen));
        return applicant;
    }

    private Authorities authorities() {
        return new Authorities(authority.material(), Authorities.Stage.STEADY, "", "", false, "");
    }

    /** Waits until every member uses a certificate that says that all members have their own. */
    void issueAll() {
        await().atMost(PATIENCE).until(() -> {
            var seen = issue();
            return seen.size() == nodes.size() && seen.values().stream().allMatch(RealMembers::saysAllOwn);
        });
    }

    static boolean saysAllOwn(Applicant applicant) {
        return applicant.hasOwn() && new String(
                Base64.getMimeDecoder().decode(applicant.certificate().replaceAll("-----[A-Z ]+-----", "")),
                StandardCharsets.ISO_8859_1).contains(Subject.ALL_OWN);
    }

    /** The key of the authority, for certificates that it would not issue. */
    PrivateKey authorityKey() throws GeneralSecurityException {
        String base64 = authority.material().key().replaceAll("-----[A-Z ]+-----", "");
        return KeyFactory.getInstance("EC")
                .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(base64)));
    }

    Target target() {
        return new Target(names, cluster, adminPort, peerPort, operator, authority.material().certificate(),
                hosts);
    }

    /** The index of the leader. */
    Slot leader() {
        return await().atMost(PATIENCE).until(() -> {
            var confirmed = admin.look(target()).confirmed();
            return confirmed == null
                    ? null
                    : confirmed.members().stream().filter(one -> one.id().equals(confirmed.leader()))
                            .map(one -> Objects.requireNonNull(one.slot())).findAny().orElse(null);
        }, Objects::nonNull);
    }

    /**
     * Ends a member like a crash. Its address stays known, like that of a pod whose container has crashed.
     */
    void crash(Slot slot) {
        Objects.requireNonNull(nodes.remove(slot)).abandon();
    }

    @Override
    public void close() {
        admin.close();
        nodes.values().forEach(Node::close);
        block.close();
    }
}
