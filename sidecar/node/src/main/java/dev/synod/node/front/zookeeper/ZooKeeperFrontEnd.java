package dev.synod.node.front.zookeeper;

import dev.synod.member.MemberOptions;
import dev.synod.member.tree.TreePart;
import dev.synod.node.agent.Upstream;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import dev.synod.node.front.FrontEnd;
import dev.synod.node.front.FrontEndContext;
import dev.synod.node.front.HeapPart;
import dev.synod.node.front.ServiceRegistry;
import dev.synod.node.loop.MemberHost;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import java.util.List;

/** ZooKeeper's protocol. A member serves it from the tree, and an agent passes its bytes on to a member. */
public final class ZooKeeperFrontEnd implements FrontEnd {
    /** For watches. With a larger state, the heap has more memory for them. */
    private static final int TAKEN_BYTES = 4 << 20;

    private static boolean isOn(Settings settings) {
        return !settings.text(Setting.LISTEN_ZOOKEEPER).isEmpty();
    }

    @Override
    public void check(Settings settings) throws StartException {
        if (settings.duration(Setting.ZOOKEEPER_SESSION_MIN)
                .compareTo(settings.duration(Setting.ZOOKEEPER_SESSION_MAX)) > 0) {
            throw new StartException(ExitCode.USAGE,
                    "%s is %s, and %s is only %s: use a longer maximum"
                            .formatted(Setting.ZOOKEEPER_SESSION_MIN.flag(),
                                    settings.text(Setting.ZOOKEEPER_SESSION_MIN),
                                    Setting.ZOOKEEPER_SESSION_MAX.flag(),
                                    settings.text(Setting.ZOOKEEPER_SESSION_MAX)));
        }
        String digest = settings.text(Setting.ZOOKEEPER_SUPER_DIGEST);
        if (!digest.isEmpty() && !digest.matches("[^:]+:[A-Za-z0-9+/]{27}=")) {
            // The message does not show the value, because it may be the password.
            throw new StartException(ExitCode.USAGE, """
                    %s is not a user, a colon and a digest. For the user super, set it to super: and the \
                    output of `printf %%s 'super:PASSWORD' | openssl dgst -sha1 -binary | base64`"""
                    .formatted(Setting.ZOOKEEPER_SUPER_DIGEST.key()));
        }
    }

    @Override
    public int takenBytes(Settings settings) {
        return isOn(settings) ? TAKEN_BYTES : 0;
    }

    @Override
    public List<HeapPart> memory(Settings settings, MemberOptions member) {
        if (!isOn(settings)) {
            return List.of();
        }
        return List.of(
                new HeapPart("watches of ZooKeeper clients", TreePart.watchesBytesMax(member),
                        "further watches are refused"),
                new HeapPart("requests of ZooKeeper clients", ZooKeeperPort.REQUESTS_BYTES,
                        "further requests are read later"),
                new HeapPart("notifications that ZooKeeper clients have not read",
                        ZooKeeperPort.NOTICES_BYTES,
                        "more borrow what the state does not use; then the slowest client is disconnected"));
    }

    @Override
    public void atMember(FrontEndContext sidecar, MemberHost member) {
        // A member without the port has the tree too.
        var trees = new MemberTree(member.loop());
        sidecar.metrics().gaugeOfLoop("synod.tree.nodes", "nodes of the tree for ZooKeeper clients",
                () -> trees.counts().nodes());
        sidecar.metrics().gaugeOfLoop("synod.tree.watches", "watches of ZooKeeper clients on this member",
                () -> trees.counts().watches());
        sidecar.served().forAdministrators.add(new Imports(member).method());
        if (isOn(sidecar.settings())) {
            var port = new ZooKeeperPort(member.coordinator(), trees, settingsOf(sidecar.settings()),
                    sidecar.api().common().access(), sidecar.api().common().audit(), member.loop()::status,
                    sidecar.metrics().registry(), sidecar.loops().next());
            sidecar.served().forAgents.add(port.tunnels());
            sidecar.served().ports.add(
                    new ServiceRegistry.TcpPort(Setting.LISTEN_ZOOKEEPER,
                            address -> port.listen(address, sidecar.loops())));
        }
    }

    @Override
    public void atAgent(FrontEndContext sidecar, Upstream members) {
        if (isOn(sidecar.settings())) {
            var tunnels = new Tunnels(members);
            sidecar.served().ports.add(new ServiceRegistry.TcpPort(Setting.LISTEN_ZOOKEEPER,
                    address -> tunnels.listen(address, sidecar.loops())));
        }
    }

    private static ZooKeeperSettings settingsOf(Settings settings) {
        return new ZooKeeperSettings(settings.duration(Setting.ZOOKEEPER_SESSION_MIN),
                settings.duration(Setting.ZOOKEEPER_SESSION_MAX),
                settings.text(Setting.ZOOKEEPER_GRACE).isEmpty()
                        ? null
                        : settings.duration(Setting.ZOOKEEPER_GRACE),
                settings.text(Setting.ZOOKEEPER_SUPER_DIGEST), settings.text(Setting.POD_ADDRESS));
    }
}
