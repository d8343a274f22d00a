import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** A client for HTTP or gRPC. The file outside.go describes the protocol. */
final class Outside {
    private interface Call {
        String answer(int millis) throws Exception;
    }

    void main(String[] arguments) {
        Call call = switch (arguments[0]) {
            case "http" -> overHttp(arguments[1], "order");
            case "h2c" -> overHttp(arguments[1], ""); // servers rarely upgrade a request with a body
            default -> overGrpc(arguments[1]);
        };
        for (int i = 0; i < 4; i++) {
            Thread.ofPlatform().start(() -> work(call));
        }
    }

    private static Call overHttp(String address, String body) {
        HttpClient client = HttpClient.newHttpClient();
        return millis -> client.send(
                HttpRequest.newBuilder(URI.create("http://%s/?ms=%s".formatted(address, millis)))
                        .POST(HttpRequest.BodyPublishers.ofString(body)).build(),
                HttpResponse.BodyHandlers.ofString()).body();
    }

    private static Call overGrpc(String address) {
        var stub = HealthGrpc.newBlockingStub(
                Grpc.newChannelBuilder(address, InsecureChannelCredentials.create()).build());
        return millis -> "pod " + stub
                .check(HealthCheckRequest.newBuilder().setService(Integer.toString(millis)).build())
                .getStatusValue();
    }

    private static void work(Call call) {
        while (true) {
            int millis = Math.random() < 0.25 ? 500 : 5;
            long sent = System.currentTimeMillis();
            String answer;
            try {
                answer = call.answer(millis);
            } catch (Exception e) {
                answer = e.toString().replace('\n', ' ');
            }
            System.out.println(sent + " " + (System.currentTimeMillis() - millis) + " " + answer);
        }
    }
}
