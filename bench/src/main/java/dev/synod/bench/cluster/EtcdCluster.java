package dev.synod.bench.cluster;

import dev.synod.launcher.Certificate;
import dev.synod.launcher.Credentials;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** etcd with its default settings. No other program uses addresses in this namespace. */
public final class EtcdCluster extends ProcessCluster {
    private static final int CLIENT_PORT = 12_379;
    private static final int PEER_PORT = 12_479;
    /** A separate port for metrics, as etcd recommends for production. */
    private static final int HTTP_PORT = 12_579;

    private final String version;
    private final Network network;
    private final ChannelCredentials security;

    /**
     * Does not start the members yet.
     *
     * @param program the server
     * @param work an empty folder
     * @param prefixes for each member, the words before its command
     * @param credentials the credentials that members use between each other
     */
    public EtcdCluster(Path program, Path work, List<List<String>> prefixes, Credentials credentials,
            Network network) throws IOException {
        int members = prefixes.size();
        this.network = network;
        Credentials ofClients = network.ofClients(credentials);
        security = ofClients instanceof Certificate own
                ? TlsChannelCredentials.newBuilder().trustManager(own.certificate().toFile()).build()
                : InsecureChannelCredentials.create();
        version = versionOf(program);
        String cluster = IntStream.range(0, members)
                .mapToObj(i -> "member-" + i + "=" + url(credentials, network.dialled, PEER_PORT + i))
                .collect(Collectors.joining(","));
        for (int i = 0; i < members; i++) {
            List<String> command = new ArrayList<>(List.of(program.toString(),
                    "--name", "member-" + i, "--data-dir", "data", "--log-level", "warn",
                    "--listen-client-urls", url(ofClients, network.listened, CLIENT_PORT + i),
                    "--advertise-client-urls", url(ofClients, network.dialled, CLIENT_PORT + i),
                    "--listen-client-http-urls", "http://127.0.0.1:" + (HTTP_PORT + i),
                    "--listen-peer-urls", url(credentials, network.listened, PEER_PORT + i),
                    "--initial-advertise-peer-urls", url(credentials, network.dialled, PEER_PORT + i),
                    "--initial-cluster", cluster));
            if (credentials instanceof Certificate(Path certificate, Path key)) {
                command.addAll(List.of("--peer-cert-file", certificate.toString(), "--peer-key-file",
                        key.toString(), "--peer-trusted-ca-file", certificate.toString(),
                        "--peer-client-cert-auth"));
            }
            if (ofClients instanceof Certificate(Path certificate, Path key)) {
                command.addAll(List.of("--cert-file", certificate.toString(), "--key-file", key.toString()));
            }
            servers.add(new ServerProcess(work.resolve("member-" + i), prefixes.get(i), command));
        }
    }

    private static String url(Credentials credentials, String host, int port) {
        return "%s://%s:%s".formatted(credentials instanceof Certificate ? "https" : "http", host, port);
    }

    /** The address of a member for clients. */
    public String endpoint(int member) {
        return network.dialled + ":" + (CLIENT_PORT + member);
    }

    private ManagedChannel channel(int member) {
        return Grpc.newChannelBuilder(endpoint(member), security).build();
    }

    private static String versionOf(Path program) throws IOException {
        Process asked = new ProcessBuilder(program.toString(), "--version").redirectErrorStream(true).start();
        String said = new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        String prefix = "etcd Version: ";
        if (!said.startsWith(prefix)) {
            throw new IOException("'" + program + "' is not etcd; the output of --version is " + said);
        }
        return said.substring(prefix.length()).lines().findFirst().orElseThrow();
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public boolean serves(int member) {
        return Question.http(HTTP_PORT + member, "/health").answer().contains(" 200 ");
    }

    private static Question metrics(int member) {
        return Question.http(HTTP_PORT + member, "/metrics");
    }

    @Override
    public boolean leads(int member) {
        try {
            return metrics(member).number("etcd_server_is_leader") == 1;
        } catch (IOException e) {
            return false; // it is still starting
        }
    }

    /** The syncs of its log and of its database. */
    @Override
    public long syncs(int member) throws IOException {
        String answer = metrics(member).answer();
        return (long) (Question.numberIn(answer, "etcd_disk_wal_fsync_duration_seconds_count")
                + Question.numberIn(answer, "etcd_disk_backend_commit_duration_seconds_count"));
    }

    @Override
    public long term(int member) {
        ManagedChannel channel = channel(member);
        try {
            return EtcdClient.term(channel);
        } finally {
            channel.shutdownNow();
        }
    }

    @Override
    public boolean servesGrpc() {
        return true;
    }

    @Override
    public Client connect(int member) {
        return new EtcdClient(network.addresses(member, members(), CLIENT_PORT).stream()
                .map(address -> Grpc.newChannelBuilder(address, security).build()).toList(), List.of());
    }

    @Override
    public Holder openHolder(String lock) {
        List<ManagedChannel> channels = shuffledMembers().stream().map(this::channel).toList();
        var client = new EtcdClient(channels.subList(0, 1), channels.subList(1, members()));
        client.lock(lock);
        return client;
    }

    @Override
    public AutoCloseable openSessions(int member, int count) {
        ManagedChannel channel = channel(member);
        EtcdLeases leases = new EtcdLeases(List.of(channel));
        for (int i = 0; i < count; i++) {
            leases.grant();
        }
        return () -> {
            leases.close();
            channel.shutdownNow();
        };
    }

    @Override
    public void leaveSessions(int member, int count) {
        ManagedChannel channel = channel(member);
        for (int i = 0; i < count; i++) {
            EtcdLeases.grant(channel, TimeUnit.HOURS.toSeconds(1));
        }
        channel.shutdownNow();
    }
}
