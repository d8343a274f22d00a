package dev.synod.image;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;

/**
 * Writes the store of trusted certificate authorities for a runtime. The same certificates always give the
 * same bytes, because the store has no password and therefore no salt.
 */
public final class Authorities {
    private Authorities() {}

    /** The arguments are the file to write, and one file for each certificate. */
    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        System.setProperty("keystore.pkcs12.certProtectionAlgorithm", "NONE");
        System.setProperty("keystore.pkcs12.macAlgorithm", "NONE");
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        for (int i = 1; i < arguments.length; i++) {
            try (InputStream in = Files.newInputStream(Path.of(arguments[i]))) {
                store.setCertificateEntry("authority-" + i, factory.generateCertificate(in));
            }
        }
        try (OutputStream out = Files.newOutputStream(Path.of(arguments[0]))) {
            store.store(out, null);
        }
    }
}
