package dev.synod.node;

import dev.synod.node.tls.CertificateFiles;
import dev.synod.node.tls.PeerRole;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A certificate authority for one test, with the certificates that it issues. Nothing remains after the test.
 */
public final class Certificates {
    private static final String PASSWORD = "of-this-test-alone";

    private final Path folder;
    private final Path store;
    private final String keyKind;
    private int issued;

    /** Creates a new authority. */
    public Certificates(Path folder) throws Exception {
        this(folder, "secp256r1", "secp256r1");
    }

    /** Creates a new authority. A kind of key is the name of a curve or of another algorithm. */
    public Certificates(Path folder, String authorityKeyKind, String keyKind) throws Exception {
        this.keyKind = keyKind;
        this.folder = folder;
        this.store = folder.resolve("store.p12");
        keytool(authorityKeyKind, "-genkeypair", "-alias", "ca", "-dname", "CN=Authority", "-ext", "bc:c",
                "-ext",
                "ku=keyCertSign");
        Files.writeString(folder.resolve("ca.pem"),
                pem("CERTIFICATE", load().getCertificate("ca").getEncoded()));
    }

    private void keytool(String kind, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", // it ends soon
                // The password is public, so 10,000 rounds would only cost time.
                "-J-Dkeystore.pkcs12.keyPbeIterationCount=1", "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.macIterationCount=1"));
        command.addAll(List.of(arguments));
        command.addAll(
                List.of("-keystore", store.toString(), "-storetype", "PKCS12", "-storepass", PASSWORD));
        command.addAll(
                kind.startsWith("secp")
                        ? List.of("-keyalg", "EC", "-groupname", kind)
                        : List.of("-keyalg", kind));
        if (!command.contains("-validity")) {
            command.addAll(List.of("-validity", "2"));
        }
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(60, TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw new IOException("keytool: " + said);
        }
    }

    private KeyStore load() throws IOException, GeneralSecurityException {
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, PASSWORD.toCharArray());
        }
        return keys;
    }

    /** Writes the files of a certificate for localhost with {@code roles}. */
    public CertificateFiles issue(PeerRole... roles) throws Exception {
        String alias = "issued-" + issued++;
        CertificateFiles files = new CertificateFiles(
                folder.resolve(alias + ".pem"), folder.resolve(alias + ".key"), folder.resolve("ca.pem"));
        issue(files, roles);
        return files;
    }

    /** Writes the certificate of an agent for the client with that name. */
    public X509Certificate issueToClient(String client) throws Exception {
        String alias = "client-" + issued++;
        keytool(keyKind, "-genkeypair", "-alias", alias, "-dname", "CN=" + alias, "-signer", "ca", "-ext",
                "san=uri:" + PeerRole.AGENT.uri() + ",uri:urn:synod:client:" + client);
        return (X509Certificate) load().getCertificate(alias);
    }

    /** Writes the files of the certificate of the client {@code agent:NAME}. */
    public CertificateFiles issueToAgent(String name) throws Exception {
        CertificateFiles files = new CertificateFiles(
                folder.resolve(name + ".pem"), folder.resolve(name + ".key"), folder.resolve("ca.pem"));
        issue(files, List.of(), ",uri:urn:synod:client:" + name, PeerRole.AGENT);
        return files;
    }

    /** The same as {@link #issue(PeerRole...)} for files that may already exist. */
    public void issue(CertificateFiles files, PeerRole... roles) throws Exception {
        issue(files, List.of(), "", roles);
    }

    /** Writes the files of the certificate of agents in another Kubernetes namespace. */
    CertificateFiles issueToNamespace(String namespace, String name) throws Exception {
        CertificateFiles files = new CertificateFiles(folder.resolve(namespace + ".pem"),
                folder.resolve(namespace + ".key"), folder.resolve("ca.pem"));
        issue(files, List.of(),
                ",uri:%s:%s,uri:urn:synod:client:%s".formatted(PeerRole.AGENT.uri(), namespace, name));
        return files;
    }

    /** Writes the files of a certificate that expires after this number of seconds. */
    public CertificateFiles issueFor(int seconds, PeerRole... roles) throws Exception {
        String alias = "short-" + issued++;
        CertificateFiles files = new CertificateFiles(
                folder.resolve(alias + ".pem"), folder.resolve(alias + ".key"), folder.resolve("ca.pem"));
        issue(files, List.of("-validity", "1", "-startdate", "-1d+" + seconds + "S"), "", roles);
        return files;
    }

    private void issue(CertificateFiles files, List<String> more, String moreNames, PeerRole... roles)
            throws Exception {
        String alias = "key-" + issued++;
        StringBuilder names = new StringBuilder("san=dns:localhost,ip:127.0.0.1" + moreNames);
        for (PeerRole role : roles) {
            names.append(",uri:").append(role.uri());
        }
        List<String> arguments = new ArrayList<>(List.of("-genkeypair", "-alias", alias, "-dname",
                "CN=" + alias, "-signer", "ca", "-ext", names.toString()));
        arguments.addAll(more);
        keytool(keyKind, arguments.toArray(String[]::new));
        KeyStore keys = load();
        StringBuilder chain = new StringBuilder();
        for (Certificate certificate : keys.getCertificateChain(alias)) {
            chain.append(pem("CERTIFICATE", certificate.getEncoded()));
        }
        Files.writeString(files.key(),
                pem("PRIVATE KEY", keys.getKey(alias, PASSWORD.toCharArray()).getEncoded()));
        Files.writeString(files.certificate(), chain);
    }

    private static String pem(String what, byte[] bytes) {
        return "-----BEGIN " + what + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes)
                + "\n-----END " + what + "-----\n";
    }
}
