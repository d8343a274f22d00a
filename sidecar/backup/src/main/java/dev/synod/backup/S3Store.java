package dev.synod.backup;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/** The objects below a prefix in a bucket. */
final class S3Store implements Store {
    /** The memory of an upload. S3 needs parts of at least 5 MiB, and allows 10,000 of them. */
    static final int PART_BYTES = 8 << 20;

    private final S3Client s3;
    private final String bucket;
    private final String prefix;

    /** @param prefix empty, or with / at its end */
    S3Store(S3Client s3, String bucket, String prefix) {
        this.s3 = s3;
        this.bucket = bucket;
        this.prefix = prefix;
    }

    @Override
    public List<String> list(String folder) throws IOException {
        List<ListObjectsV2Response> pages = call("list", folder + "/",
                () -> s3.listObjectsV2Paginator(it -> it.bucket(bucket).prefix(prefix + folder + "/"))
                        .stream().toList());
        // The SDK reads any response with status 200 as an empty list, also that of a proxy or a web server.
        if (pages.stream().anyMatch(page -> page.name() == null)) {
            throw new IOException("cannot list %s: the server does not answer as S3 does; check the endpoint"
                    .formatted(this));
        }
        return pages.stream().flatMap(page -> page.contents().stream())
                .map(object -> object.key().substring(prefix.length())).filter(name -> !name.endsWith("/"))
                .toList();
    }

    @Override
    public void write(String name, Content content) throws IOException {
        Upload upload = new Upload(name);
        try {
            content.writeTo(upload);
            upload.complete();
        } catch (IOException | RuntimeException e) {
            upload.abort(e);
            throw e;
        }
    }

    @Override
    public InputStream read(String name) throws IOException {
        return call("read", name, () -> s3.getObject(it -> it.bucket(bucket).key(prefix + name)));
    }

    @Override
    public void delete(String name) throws IOException {
        call("delete", name, () -> s3.deleteObject(it -> it.bucket(bucket).key(prefix + name)));
    }

    @Override
    public void close() {
        s3.close();
    }

    /** The messages have no request ids, so that the status of a cluster stays the same between attempts. */
    private <T> T call(String verb, String name, Supplier<T> request) throws IOException {
        String what = "cannot %s %s%s: ".formatted(verb, this, name);
        try {
            return request.get();
        } catch (AwsServiceException e) {
            String code = e.awsErrorDetails() == null ? null : e.awsErrorDetails().errorCode();
            throw new IOException(what + "the store answers %s (status %s); check %s".formatted(
                    code == null ? "with an error" : code, e.statusCode(),
                    e.statusCode() == HttpURLConnection.HTTP_NOT_FOUND
                            ? "the bucket and the name"
                            : "the credentials, their permissions and the region"),
                    e);
        } catch (SdkException e) {
            throw new IOException(what + e.rawMessage() + "; check the endpoint and the network", e);
        }
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix;
    }

    /** Sends a small object in one request, and a large one in parts. */
    private final class Upload extends OutputStream {
        private final String name;
        private final byte[] part = new byte[PART_BYTES];
        private final List<CompletedPart> sent = new ArrayList<>();
        private int filled;
        private @Nullable String id;

        Upload(String name) {
            this.name = name;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int count) throws IOException {
            int done = 0;
            while (done < count) {
                if (filled == part.length) {
                    sendPart();
                }
                int taken = Math.min(count - done, part.length - filled);
                System.arraycopy(bytes, from + done, part, filled, taken);
                filled += taken;
                done += taken;
            }
        }

        private RequestBody body() {
            return RequestBody.fromContentProvider(() -> new ByteArrayInputStream(part, 0, filled), filled,
                    "application/octet-stream");
        }

        private void sendPart() throws IOException {
            if (id == null) {
                id = call("write", name,
                        () -> s3.createMultipartUpload(it -> it.bucket(bucket).key(prefix + name)))
                        .uploadId();
            }
            int number = sent.size() + 1;
            String tag = call("write", name, () -> s3.uploadPart(
                    it -> it.bucket(bucket).key(prefix + name).uploadId(id).partNumber(number), body()))
                    .eTag();
            sent.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
            filled = 0;
        }

        void complete() throws IOException {
            if (id == null) {
                call("write", name, () -> s3.putObject(it -> it.bucket(bucket).key(prefix + name), body()));
                return;
            }
            sendPart();
            call("write", name, () -> s3.completeMultipartUpload(it -> it.bucket(bucket).key(prefix + name)
                    .uploadId(id).multipartUpload(all -> all.parts(sent))));
        }

        /** The parts of an unfinished upload are invisible, but use space. */
        void abort(Exception cause) {
            try {
                if (id != null) {
                    s3.abortMultipartUpload(it -> it.bucket(bucket).key(prefix + name).uploadId(id));
                }
            } catch (SdkException e) {
                cause.addSuppressed(e);
            }
        }
    }
}
