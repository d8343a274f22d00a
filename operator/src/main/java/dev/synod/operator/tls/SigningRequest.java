package dev.synod.operator.tls;

import java.io.IOException;
import java.io.StringReader;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.jspecify.annotations.Nullable;

/**
 * A certificate request (PKCS#10, RFC 2986) whose signature with its own key is valid.
 *
 * @param key the key for which the certificate is requested
 * @param names requested subject alternative names
 */
record SigningRequest(PublicKey key, Set<String> names) {
    /**
     * Creates a key and a request for it. The subject stays empty, because issuers may allow only host names.
     */
    static RequestedCertificates.Open create(Subject subject, SecureRandom random) {
        KeyPair keys = CertificateAuthority.newKeys(random);
        try {
            ExtensionsGenerator extensions = new ExtensionsGenerator();
            extensions.addExtension(Extension.subjectAlternativeName, true,
                    CertificateAuthority.names(subject));
            byte[] request = new JcaPKCS10CertificationRequestBuilder(new X500Name(""), keys.getPublic())
                    .addAttribute(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, extensions.generate())
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
                    .getEncoded();
            return new RequestedCertificates.Open(
                    KeyMaterial.pem("PRIVATE KEY", keys.getPrivate().getEncoded()),
                    KeyMaterial.pem("CERTIFICATE REQUEST", request));
        } catch (IOException | OperatorCreationException e) {
            throw new IllegalStateException("a certificate request cannot be signed", e);
        }
    }

    /** Reads a request from PEM. */
    static SigningRequest read(String pem) {
        try (PEMParser parser = new PEMParser(new StringReader(pem))) {
            if (parser.readObject() instanceof PKCS10CertificationRequest read) {
                JcaPKCS10CertificationRequest request = new JcaPKCS10CertificationRequest(read);
                PublicKey key = request.getPublicKey();
                if (request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))) {
                    return new SigningRequest(key, names(request.getRequestedExtensions()));
                }
            }
        } catch (IOException | GeneralSecurityException | OperatorCreationException | PKCSException e) {
            throw new IllegalArgumentException(
                    "this is not a PKCS#10 request that is signed with its own key", e);
        }
        throw new IllegalArgumentException("this is not a PKCS#10 request that is signed with its own key");
    }

    private static Set<String> names(@Nullable Extensions extensions) {
        GeneralNames names = extensions == null
                ? null
                : GeneralNames.fromExtensions(extensions, Extension.subjectAlternativeName);
        return names == null
                ? Set.of()
                : Stream.of(names.getNames()).map(name -> name.getName().toString())
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether the request is for this key and subject. */
    boolean asksFor(PublicKey wanted, Subject subject) {
        return key.equals(wanted) && names.equals(subject.names());
    }
}
