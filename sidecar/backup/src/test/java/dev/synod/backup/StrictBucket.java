package dev.synod.backup;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A bucket on loopback with rules that rclone lacks: it needs checksums and a KMS key, and forbids deletion.
 * It serves a client that uses it as a proxy, or that uses a virtual-hosted address.
 */
final class StrictBucket implements AutoCloseable {
    static final String KMS_KEY = "alias/backups";

    volatile boolean damagesUploads;
    private final Map<String, ByteArrayOutputStream> objects = new TreeMap<>();
    private final HttpServer server;

    StrictBucket() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    private void serve(HttpExchange call) throws IOException {
        byte[] body = call.getRequestBody().readAllBytes();
        Headers headers = call.getRequestHeaders();
        String method = call.getRequestMethod();
        String key = call.getRequestURI().getPath().replaceFirst("^/(backups/)?", "");
        String query = String.valueOf(call.getRequestURI().getQuery());
        if (!call.getRequestURI().isAbsolute()
                && !("backups.localhost:" + port()).equals(headers.getFirst("Host"))) {
            refuse(call, "Use the proxy or a virtual host");
        } else if (method.equals("DELETE")) {
            refuse(call, "Deletion is forbidden");
        } else if (query.contains("list-type")) {
            answer(call, 200, objects.keySet().stream().map("<Contents><Key>%s</Key></Contents>"::formatted)
                    .collect(Collectors.joining("", "<List><Name>backups</Name>", "</List>")));
        } else if (method.equals("GET")) {
            send(call, 200, Objects.requireNonNull(objects.get(key)).toByteArray());
        } else if (!query.contains("uploadId")
                && !KMS_KEY.equals(headers.getFirst("x-amz-server-side-encryption-aws-kms-key-id"))) {
            refuse(call, "Name the KMS key");
        } else if (method.equals("POST")) {
            answer(call, 200, "<Result><UploadId>1</UploadId></Result>");
        } else if (!Md5Utils.md5AsBase64(body).equals(headers.getFirst("Content-MD5"))) {
            refuse(call, "Object Lock needs a checksum");
        } else if (headers.containsKey("Expect")) {
            refuse(call, "The client could not read an early refusal");
        } else {
            objects.computeIfAbsent(key, it -> new ByteArrayOutputStream())
                    .write(body, 0, damagesUploads ? 1 : body.length);
            answer(call, 200, "");
        }
    }

    private static void refuse(HttpExchange call, String message) throws IOException {
        answer(call, 403, "<Error><Code>AccessDenied</Code><Message>" + message + "</Message></Error>");
    }

    private static void answer(HttpExchange call, int status, String xml) throws IOException {
        send(call, status, xml.getBytes(StandardCharsets.UTF_8));
    }

    private static void send(HttpExchange call, int status, byte[] body) throws IOException {
        try (call) {
            call.sendResponseHeaders(status, body.length);
            call.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
