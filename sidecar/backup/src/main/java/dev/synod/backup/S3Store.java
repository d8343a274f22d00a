package dev.synod.backup;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;
import software.amazon.awssdk.utils.Md5Utils;

/** The objects below a prefix in a bucket. */
final class S3Store implements Store {
    /** The memory of an upload. S3 needs parts of at least 5 MiB, and allows 10,000 of them. */
    static final int PART_BYTES = 8 << 20;
    private static final int MESSAGE_MAX = 500;

    private final S3Client s3;
    private final String bucket;
    private final String prefix;
    private final @Nullable String kmsKey;

    /**
     * @param prefix empty, or with / at its end
     * @param kmsKey null for the default encryption of the bucket
     */
    S3Store(S3Client s3, String bucket, String prefix, @Nullable String kmsKey) {
        this.s3 = s3;
        this.bucket = bucket;
        this.prefix = prefix;
        this.kmsKey = kmsKey;
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return search(folder + "/", name -> true, Integer.MAX_VALUE);
    }

    @Override
    public Optional<String> find(Predicate<String> wanted) throws IOException {
        return search("", wanted, 1).stream().findFirst();
    }

    private List<String> search(String start, Predicate<String> wanted, int namesMax) throws IOException {
        return call("list", start, () -> s3
                .listObjectsV2Paginator(it -> it.bucket(bucket).prefix(prefix + start)).stream()
                .flatMap(S3Store::objects).map(object -> object.key().substring(prefix.length()))
                .filter(name -> !name.isEmpty() && !name.endsWith("/") && wanted.test(name))
                .limit(namesMax).toList());
    }

    /**
     * The SDK reads any response with status 200 as an empty list, also that of a proxy or a web server. It
     * also ends a truncated list that has no token, and the newest backups would be missing.
     */
    private static Stream<S3Object> objects(ListObjectsV2Response page) {
        boolean isLast = Objects.requireNonNullElse(page.nextContinuationToken(), "").isEmpty();
        if (page.name() == null || (isLast && Boolean.TRUE.equals(page.isTruncated()))) {
            throw SdkClientException.create("the server does not answer as S3 does");
        }
        return page.contents().stream();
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
            throw new IOException(what + refusal(e), e);
        } catch (SdkException e) {
            throw new IOException(what + e.rawMessage() + "; check the endpoint and the network", e);
        }
    }

    private static String refusal(AwsServiceException e) {
        Optional<AwsErrorDetails> details = Optional.ofNullable(e.awsErrorDetails());
        String message = details.map(AwsErrorDetails::errorMessage).filter(it -> !it.isBlank())
                .map(it -> ": " + it.substring(0, Math.min(it.length(), MESSAGE_MAX))).orElse("");
        String advice = switch (e.statusCode()) {
            case HttpURLConnection.HTTP_MOVED_PERM -> "; check the region";
            case HttpURLConnection.HTTP_NOT_FOUND -> "; check the bucket and the name";
            case HttpURLConnection.HTTP_FORBIDDEN -> "; check the credentials and their permissions";
            default -> "";
        };
        return "the store answers %s (status %s)%s%s".formatted(
                details.map(AwsErrorDetails::errorCode).orElse("with an error"), e.statusCode(), message,
                advice);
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

        /** A bucket with Object Lock requires a checksum, and all stores accept this one. */
        private String md5() throws IOException {
            return Md5Utils.md5AsBase64(new ByteArrayInputStream(part, 0, filled));
        }

        private @Nullable ServerSideEncryption encryption() {
            return kmsKey == null ? null : ServerSideEncryption.AWS_KMS;
        }

        private void sendPart() throws IOException {
            if (id == null) {
                id = call("write", name, () -> s3.createMultipartUpload(it -> it.bucket(bucket)
                        .key(prefix + name).serverSideEncryption(encryption()).ssekmsKeyId(kmsKey)))
                        .uploadId();
            }
            int number = sent.size() + 1;
            String md5 = md5();
            String tag = call("write", name, () -> s3.uploadPart(it -> it.bucket(bucket).key(prefix + name)
                    .uploadId(id).partNumber(number).contentMD5(md5), body())).eTag();
            sent.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
            filled = 0;
        }

        void complete() throws IOException {
            if (id == null) {
                String md5 = md5();
                call("write", name, () -> s3.putObject(it -> it.bucket(bucket).key(prefix + name)
                        .contentMD5(md5).serverSideEncryption(encryption()).ssekmsKeyId(kmsKey), body()));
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
