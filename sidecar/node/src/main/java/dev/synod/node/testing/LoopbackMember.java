package dev.synod.node.testing;

import dev.synod.node.Node;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.Halt;
import dev.synod.node.core.HostPort;
import dev.synod.node.core.Resolver;
import dev.synod.node.core.StartException;
import dev.synod.node.loop.MemberHost.Formatted;
import dev.synod.node.settings.Kind;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.tls.CertificateFiles;
import dev.synod.paxos.Configuration;
import dev.synod.state.InitialState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A member in the JVM of a test, which can be started again on its volume and ports. The test kit offers such
 * members to applications, and the tests of Synod use them too.
 */
public final class LoopbackMember implements AutoCloseable {
    private static final List<Setting> LISTENERS = Stream.of(Setting.values())
            .filter(setting -> setting.kind() instanceof Kind.Address && setting != Setting.LISTEN_GATE
                    && setting != Setting.LISTEN_FINISH)
            .toList();

    private final UUID id = UUID.randomUUID();
    private final Halt halt;
    private final Resolver resolver;
    private final PortBlock block;
    private final Settings settings;
    private volatile Node node;

    /**
     * Starts a member, as {@link Node#start(Settings, Halt, Resolver)} does.
     *
     * @param wanted the settings, from {@link #settings}
     */
    public LoopbackMember(Settings wanted, Halt halt, Resolver resolver) throws StartException {
        this.halt = halt;
        this.resolver = resolver;
        block = reservePorts();
        try {
            settings = withPorts(wanted, block.ports().iterator());
            node = Node.start(settings, halt, resolver);
        } catch (StartException | RuntimeException e) {
            block.close();
            throw e;
        }
    }

    private static PortBlock reservePorts() throws StartException {
        try {
            return PortBlock.reserve();
        } catch (IOException e) {
            throw new StartException(ExitCode.UNAVAILABLE,
                    "no free port on loopback: " + e.getMessage() + "; free or allow some of them",
                    e);
        }
    }

    private static Settings withPorts(Settings wanted, Iterator<Integer> free) throws StartException {
        Settings settings = wanted;
        for (Setting listener : LISTENERS) {
            HostPort address = wanted.address(listener);
            if (address.port() == 0) {
                settings = settings.with(listener, new HostPort(address.host(), free.next()).toString());
            }
        }
        return settings;
    }

    /**
     * Returns settings for a process with free ports and a small, short-lived volume.
     *
     * @param host the loopback address on which it listens
     */
    public static Settings settings(Path volume, String name, String host) throws StartException {
        Settings settings = Settings.defaults()
                .with(Setting.VOLUME, volume.toString())
                .with(Setting.MEMBER_NAME, name)
                .with(Setting.INSECURE_PEERS, "true")
                .with(Setting.RUN_EARLIER_TIMES, "true")
                .with(Setting.SEGMENT_BYTES, "1MiB");
        for (Setting listener : LISTENERS) {
            settings = settings.with(listener, host + ":0");
        }
        return settings;
    }

    /** Returns the same settings with TLS. */
    public static Settings secured(Settings settings, CertificateFiles files) throws StartException {
        return settings.with(Setting.INSECURE_PEERS, "false")
                .with(Setting.TLS_CERT, files.certificate().toString())
                .with(Setting.TLS_KEY, files.key().toString())
                .with(Setting.TLS_CA, files.authorities().toString());
    }

    /** Starts the only member of a new cluster. */
    public static LoopbackMember alone(Settings wanted, Halt halt) throws StartException {
        LoopbackMember member = new LoopbackMember(wanted, halt, Resolver.SYSTEM);
        Configuration initial =
                Configuration.initial(List.of(member.id), List.of(member.address(Setting.LISTEN_PEERS)));
        createCluster(UUID.randomUUID(), initial, InitialState.ofClock(System.currentTimeMillis()),
                List.of(member), Duration.ofSeconds(60));
        return member;
    }

    /**
     * Creates a cluster of started members with empty volumes.
     *
     * @param initial the voters of the cluster, of which some may never start
     * @param state the state with which the cluster starts
     * @param within the time for each member
     * @throws IllegalStateException if a volume cannot be formatted
     */
    public static void createCluster(UUID cluster, Configuration initial, InitialState state,
            List<LoopbackMember> members, Duration within) {
        for (LoopbackMember member : members) {
            Formatted outcome = member.node.format(cluster, member.id, initial, state);
            if (!(outcome instanceof Formatted.Done)) {
                throw new IllegalStateException(
                        "the volume " + member.settings.volume() + " cannot be formatted: " + outcome);
            }
        }
        members.forEach(member -> member.node.activate(within));
    }

    /** Returns the id with which the member joins a cluster. */
    public UUID id() {
        return id;
    }

    /** Returns the process that was started last. */
    public Node node() {
        return node;
    }

    /** Returns the address on which the member listens, also while it is down. */
    public String address(Setting listener) {
        return settings.text(listener);
    }

    /** Starts the member again, after its process has ended. */
    public Node restart() throws StartException {
        node = Node.start(settings, halt, resolver);
        return node;
    }

    /** Ends the member and releases its ports. To start it again later, end only its {@link #node}. */
    @Override
    public void close() {
        node.close();
        block.close();
    }
}
