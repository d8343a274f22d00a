package dev.synod.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.synod.storage.VolumeKeys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** A bucket that may have backups is never listed as empty, because a cluster would then start empty. */
@Tag("whole")
final class S3StoreTest {
    private static void assertNotListed(String endpoint, String bucket, String... because) {
        S3Client client = S3Client.builder().endpointOverride(URI.create(endpoint)).forcePathStyle(true)
                .region(Region.US_EAST_1)
                .credentialsProvider(StaticCredentialsProvider
                        .create(AwsBasicCredentials.create(S3Server.KEY_ID, S3Server.SECRET)))
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .proxyConfiguration(it -> it.useEnvironmentVariablesValues(false)))
                .build();
        try (var backups = new Backups(new S3Store(client, bucket, "shop/", null), "orders",
                VolumeKeys.NONE)) {
            assertThatThrownBy(backups::names).hasMessageContainingAll(because);
        }
    }

    @Test
    void otherFilesAMissingBucketAndAStoppedServerAreNoEmptyStore(@TempDir Path folder) throws IOException {
        String endpoint;
        try (S3Server s3 = new S3Server(folder)) {
            endpoint = s3.endpoint;
            Files.writeString(Files.createDirectory(s3.bucket.resolve("shop")).resolve("monday.backup"),
                    "a backup");
            assertNotListed(endpoint, S3Server.BUCKET, "such as monday.backup");
            assertNotListed(endpoint, "missing", "NoSuchBucket");
        }
        assertNotListed(endpoint, S3Server.BUCKET, "cannot list", "check the endpoint");
    }

    @Test
    void aWebServerThatAnswersEverythingIsNotAnEmptyStore() throws IOException {
        HttpServer web = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        web.createContext("/", call -> {
            call.sendResponseHeaders(200, -1);
            call.close();
        });
        web.start();
        try {
            assertNotListed("http://127.0.0.1:" + web.getAddress().getPort(), S3Server.BUCKET,
                    "does not answer as S3 does");
        } finally {
            web.stop(0);
        }
    }
}
