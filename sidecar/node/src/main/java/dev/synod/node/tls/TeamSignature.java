package dev.synod.node.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Set;

/**
 * Proves that a text comes from a process with the same role and client name as this one. The format is the
 * length of the signature in two bytes, the signature, and the certificates in DER. They are included because
 * the pods of a team get a renewed certificate at different times.
 */
final class TeamSignature {
    private TeamSignature() {}

    static Signature algorithm(Key key) throws GeneralSecurityException {
        return Signature.getInstance(key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
    }

    static byte[] sign(byte[] text, CertificateFiles.Loaded own) throws GeneralSecurityException {
        Signature signer = algorithm(own.key());
        signer.initSign(own.key());
        signer.update(text);
        byte[] signature = signer.sign();
        var out = new ByteArrayOutputStream();
        out.writeBytes(ByteBuffer.allocate(Short.BYTES).putShort((short) signature.length).array());
        out.writeBytes(signature);
        for (X509Certificate certificate : own.chain()) {
            out.writeBytes(certificate.getEncoded());
        }
        return out.toByteArray();
    }

    static void verify(byte[] text, byte[] signed, CertificateFiles.Loaded own)
            throws GeneralSecurityException {
        int length = signed.length < Short.BYTES ? -1 : ByteBuffer.wrap(signed).getShort();
        int end = Short.BYTES + length;
        if (length <= 0 || end >= signed.length) {
            throw new SignatureException("its value is not signed");
        }
        X509Certificate[] chain;
        try {
            chain = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(signed, end, signed.length - end))
                    .toArray(X509Certificate[]::new);
        } catch (RuntimeException | StackOverflowError e) {
            // Any client can choose these bytes, and the parser of the JDK recurses for each nested value.
            throw new CertificateException("its certificates are damaged", e);
        }
        if (chain.length == 0 || !names(chain[0]).equals(names(own.chain()[0]))) {
            throw new CertificateException("it has the certificate of another team");
        }
        String wrong = OwnCertificate.wrong(chain, own.authorities());
        if (wrong != null) {
            throw new CertificateException("its certificate is not trusted: " + wrong);
        }
        Signature verifier = algorithm(chain[0].getPublicKey());
        verifier.initVerify(chain[0].getPublicKey());
        verifier.update(text);
        if (!verifier.verify(signed, Short.BYTES, length)) {
            throw new SignatureException("its value was signed for another leadership, or was changed");
        }
    }

    private static Set<String> names(X509Certificate certificate) {
        return Set.copyOf(CertificateNames.after("urn:synod:", certificate));
    }
}
