package dev.synod.launcher;

import dev.synod.admin.port.AdminPort;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A certificate for processes on loopback, which the keytool of the JDK creates for each run. It trusts
 * itself and has all roles. With it, members use TLS as in production, so that the training and the
 * measurement include TLS.
 *
 * @param certificate PEM
 * @param key PEM, PKCS#8
 */
public record Certificate(Path certificate, Path key) implements Credentials {
    /** A name in the certificate that a test can resolve as it needs. */
    public static final String HOST = "member.test";
    /** An address in the certificate that a test can route as it needs. */
    public static final String ADDRESS = "192.0.2.2";

    private static final String ALIAS = "loopback";

    /** Creates a certificate and its files in {@code folder}. */
    public static Certificate make(Path folder)
            throws IOException, InterruptedException, GeneralSecurityException {
        byte[] secret = new byte[16];
        RandomGenerator.of("SecureRandom").nextBytes(secret);
        String password = HexFormat.of().formatHex(secret);
        Path store = folder.resolve("loopback.p12");
        ProcessBuilder keytool = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-genkeypair",
                "-alias", ALIAS, "-keyalg", "EC", "-groupname", "secp256r1", "-dname", "CN=loopback",
                "-ext", "san=" + String.join(",", "ip:127.0.0.1", "ip:" + ADDRESS, "dns:localhost",
                        "dns:" + HOST, "uri:urn:synod:role:member", "uri:urn:synod:role:agent",
                        "uri:urn:synod:role:operator"),
                "-validity", "2", "-keystore", store.toString(), "-storetype", "PKCS12",
                "-storepass:env", "STORE_PASSWORD");
        keytool.environment().put("STORE_PASSWORD", password);
        Process made = keytool.redirectErrorStream(true).start();
        String said = new String(made.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (made.waitFor() != 0) {
            throw new IOException("keytool did not create a certificate: " + said);
        }
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream bytes = Files.newInputStream(store)) {
            keys.load(bytes, password.toCharArray());
        }
        Certificate credentials = new Certificate(folder.resolve("tls.crt"), folder.resolve("tls.key"));
        write(credentials.certificate, "CERTIFICATE", keys.getCertificate(ALIAS).getEncoded());
        write(credentials.key, "PRIVATE KEY", keys.getKey(ALIAS, password.toCharArray()).getEncoded());
        return credentials;
    }

    private static void write(Path file, String type, byte[] bytes) throws IOException {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        Files.writeString(file, "-----BEGIN " + type + "-----\n" + text + "\n-----END " + type + "-----\n");
    }

    @Override
    public List<String> flags() {
        return List.of("--tls-cert", certificate.toString(), "--tls-key", key.toString(),
                "--tls-ca", certificate.toString());
    }

    @Override
    public AdminPort adminPort(String address) throws IOException {
        return AdminPort.withTls(address, certificate, key, certificate, null);
    }
}
