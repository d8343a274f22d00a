package dev.synod.backup;

import dev.synod.admin.backup.BackupKeyOption;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.storage.VolumeKeys;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.utils.ProxyEnvironmentSetting;

/** The options that say where the backups are, and which key they have. */
final class StoreOptions {
    private static final String S3 = "s3://";

    @Mixin private BackupKeyOption key = new BackupKeyOption();

    // spotless:off
    @Option(names = "--store", paramLabel = "s3://BUCKET/PREFIX|DIR", required = true,
            description = """
                    Where the backups are. For S3, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY; without \
                    them, the AWS SDK looks for a profile or for the identity of the pod or machine. \
                    Profiles with single sign-on are not supported.""")
    private String store = "";

    @Option(names = "--name", paramLabel = "NAME", required = true,
            description = "The name of the cluster, which is its folder in the store.")
    private String name = "";

    @Option(names = "--s3-endpoint", paramLabel = "URL", description = "Default is Amazon S3.")
    private @Nullable URI endpoint;

    @Option(names = "--s3-region", paramLabel = "REGION", defaultValue = "${env:AWS_REGION:-us-east-1}",
            description = "Default $AWS_REGION, else us-east-1.")
    private String region = "";

    @Option(names = "--s3-virtual-hosted",
            description = "Put the bucket before the host name of --s3-endpoint, and not into the path.")
    private boolean virtualHosted;

    @Option(names = "--s3-kms-key", paramLabel = "KEY",
            description = "The KMS key with which the store encrypts; default is the setting of the bucket.")
    private @Nullable String kmsKey;

    @Option(names = "--s3-ca", paramLabel = "FILE",
            description = "CA certificates of the endpoint, in PEM; default are the public ones.")
    private @Nullable Path authorities;
    // spotless:on

    Backups open() throws IOException {
        if (!name.matches("[a-z0-9][-a-z0-9]*")) {
            throw new CommandException(ExitStatus.USAGE,
                    "--name is '%s'; allowed: a-z, 0-9 and '-'".formatted(name));
        }
        VolumeKeys keys = key.keys();
        if (!store.startsWith(S3)) {
            return new Backups(new FolderStore(Path.of(store)), name, keys);
        }
        String[] parts = (store.substring(S3.length()) + "/").replaceAll("/+", "/").split("/", 2);
        return new Backups(new S3Store(client(), parts[0], parts[1], kmsKey), name, keys);
    }

    private S3Client client() {
        UrlConnectionHttpClient.Builder http = UrlConnectionHttpClient.builder()
                .connectionTimeout(Duration.ofSeconds(10)).socketTimeout(Duration.ofMinutes(1));
        // By itself, the SDK reads only HTTP_PROXY, and uses it for all requests.
        if ((endpoint == null || "https".equals(endpoint.getScheme()))
                && ProxyEnvironmentSetting.HTTPS_PROXY.getStringValue().isPresent()) {
            http.proxyConfiguration(it -> it.scheme("https"));
        }
        if (authorities != null) {
            TrustManager[] trusted = trusted(authorities);
            http.tlsTrustManagersProvider(() -> trusted);
        }
        S3ClientBuilder s3 = S3Client.builder().httpClientBuilder(http).region(Region.of(region))
                .credentialsProvider(credentials())
                // Other stores than Amazon's reject these checksums. Each backup is read back instead.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                // After "Expect: 100-continue", this HTTP client cannot read why an upload was refused.
                .serviceConfiguration(it -> it.chunkedEncodingEnabled(false).expectContinueEnabled(false));
        if (endpoint == null) {
            return s3.build();
        }
        if (!endpoint.toString().matches("https?://.+") || endpoint.getHost() == null) {
            throw new CommandException(ExitStatus.USAGE,
                    "--s3-endpoint is '%s'; allowed: a URL such as https://s3.example.com"
                            .formatted(endpoint));
        }
        return s3.endpointOverride(endpoint).forcePathStyle(!virtualHosted).build();
    }

    /** Keys that are set but unusable must fail, and not be replaced by the identity of the node. */
    private static AwsCredentialsProvider credentials() {
        AwsCredentialsProvider provider = System.getenv("AWS_ACCESS_KEY_ID") == null
                ? DefaultCredentialsProvider.builder().build()
                : EnvironmentVariableCredentialsProvider.create();
        try {
            provider.resolveCredentials();
            return provider;
        } catch (SdkException e) {
            throw new CommandException(ExitStatus.IO, """
                    there are no credentials for S3; set s3.credentialsSecret, or AWS_ACCESS_KEY_ID and \
                    AWS_SECRET_ACCESS_KEY. With single sign-on, export them with "aws configure \
                    export-credentials --format env". The AWS SDK reports: %s"""
                    .formatted(e.rawMessage()), e);
        }
    }

    private static TrustManager[] trusted(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
            roots.load(null, null);
            for (Certificate root : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                roots.setCertificateEntry(String.valueOf(roots.size()), root);
            }
            TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(roots);
            return trust.getTrustManagers();
        } catch (IOException | GeneralSecurityException e) {
            throw new CommandException(ExitStatus.CONFIGURATION,
                    "%s must be a file with CA certificates in PEM: %s".formatted(file, e.getMessage()), e);
        }
    }
}
