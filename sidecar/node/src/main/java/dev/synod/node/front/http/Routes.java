package dev.synod.node.front.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.CheckFencingTokenRequest;
import dev.synod.coordination.v1.CheckFencingTokenResponse;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.DeleteValueResponse;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.Fence;
import dev.synod.coordination.v1.FencingTokenState;
import dev.synod.coordination.v1.GetLeaderRequest;
import dev.synod.coordination.v1.GetLeaderResponse;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.GetLockResponse;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.KeyValue;
import dev.synod.coordination.v1.Leader;
import dev.synod.coordination.v1.ListValuesResponse;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.rpc.LocalSessions;
import dev.synod.node.rpc.ServedApi;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the HTTP API does for a method and a path. Each becomes one unary call of the native API:
 *
 * <pre>
 * GET    /v1/elections/{name}                  GET    /v1/values/{key}
 * GET    /v1/elections/{name}/is-leader        PUT    /v1/values/{key}
 * GET    /v1/locks/{name}                      DELETE /v1/values/{key}
 * POST   /v1/locks/{name}/check-token          GET    /v1/status
 * POST   /v1/{Service}/{Method}
 * </pre>
 */
final class Routes {
    private static final Metadata.Key<String> AUTHORIZATION = Metadata.Key.of(
            "authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final ServedApi api;
    private final LocalSessions sessions;
    private final Services services;

    Routes(ServedApi api, Services services) {
        this.api = api;
        this.sessions = api.sessions();
        this.services = services;
    }

    /** Answers a request. The result completes on the event loop; cancelling it cancels the call. */
    CompletableFuture<HttpReply> answer(HttpCall request) {
        int parts = request.path().size();
        Route route = Route.of(request);
        if (route == null) {
            return now(nowhere());
        }
        return switch (route) {
            case ELECTIONS -> elections(request);
            case LOCKS -> locks(request);
            case VALUES -> values(request);
            case STATUS -> parts == 2 ? status(request) : now(nowhere());
            case HOLD -> noStream(request, """
                    /v1/hold is a stream: send the headers "Connection: Upgrade" and "Upgrade: synod-hold", \
                    and wait for the response""");
            case WATCH -> noStream(request, "/v1/watch is a stream: send no further request behind it");
            case CHANGES -> noStream(request, "/v1/changes is a stream: send no further request behind it");
            case OBSERVE -> noStream(request, "/v1/observe is a stream: send no further request behind it");
            case OBSERVE_GROUP ->
                    noStream(request, "/v1/observe-group is a stream: send no further request behind it");
            case WATCHES -> noStream(request, """
                    /v1/watches is a stream: send the headers "Connection: Upgrade" and \
                    "Upgrade: synod-watches", and wait for the response""");
            case METHOD -> parts == 3 ? method(request) : now(nowhere());
        };
    }

    static CompletableFuture<HttpReply> now(HttpReply reply) {
        return CompletableFuture.completedFuture(reply);
    }

    static HttpReply nowhere() {
        return HttpErrors.of(404, Status.Code.NOT_FOUND, "NO_SUCH_PATH", """
                not found; use /v1/elections/{name}, /v1/elections/{name}/is-leader, /v1/locks/{name}, \
                /v1/locks/{name}/check-token, /v1/values/{key}, /v1/watch/{prefix}, /v1/changes/{prefix}, \
                /v1/observe/{election}, /v1/hold, /v1/status or /v1/{Service}/{Method}""");
    }

    private static CompletableFuture<HttpReply> notAllowed(HttpCall request, String allowed) {
        return now(HttpErrors.of(405, Status.Code.UNIMPLEMENTED, "METHOD_NOT_ALLOWED",
                request.method() + " is not allowed here; " + allowed + " is"));
    }

    /** {@link HttpConnection} serves valid requests for streams itself. */
    private static CompletableFuture<HttpReply> noStream(HttpCall request, String text) {
        return request.method().equals("GET") ? badRequest(text) : notAllowed(request, "GET");
    }

    static CompletableFuture<HttpReply> badRequest(String text) {
        return now(HttpErrors.of(400, Status.Code.INVALID_ARGUMENT, "MALFORMED", text));
    }

    private static Metadata headers(HttpCall request) {
        var headers = new Metadata();
        if (request.authorization() != null) {
            headers.put(AUTHORIZATION, request.authorization());
        }
        return headers;
    }

    /** Returns the response of a call, or its error. Cancelling the result cancels the call. */
    private static <R> CompletableFuture<HttpReply> reply(CompletableFuture<R> call,
            Function<R, HttpReply> words) {
        CompletableFuture<HttpReply> reply = call.thenApply(words).exceptionally(HttpErrors::of);
        reply.whenComplete((r, error) -> {
            if (reply.isCancelled()) {
                call.cancel(false);
            }
        });
        return reply;
    }

    // Elections.

    CompletableFuture<HttpReply> elections(HttpCall request) {
        if (!request.method().equals("GET")) {
            return notAllowed(request, "GET");
        }
        int parts = request.path().size();
        boolean question = request.asks("is-leader");
        String name = request.name(2, question ? parts - 1 : parts);
        var read = GetLeaderRequest.newBuilder()
                .setNamespace(request.parameter("namespace")).setName(name).build();
        CompletableFuture<GetLeaderResponse> call = services.call(
                ElectionServiceGrpc.getGetLeaderMethod(), read, GetLeaderResponse.parser(), headers(request),
                request.share());
        return question
                ? reply(call, response -> isLeader(response, request.parameter("identity")))
                : reply(call, response -> leader(response));
    }

    private HttpReply leader(GetLeaderResponse response) {
        var json = new Json();
        Leader leader = response.getLeader();
        if (response.hasLeader()) {
            json.put("leader", leader.getClaimant().getOwnerId())
                    .put("identity", leader.getClaimant().getIdentity())
                    .put("self", sessions.guaranteesOwn(leader.getClaimant().getSessionId()))
                    .put("token", leader.getFencingToken());
            putBytes(json, leader.getValue());
        } else {
            json.put("leader", (String) null).put("self", false);
        }
        return new HttpReply(200, json.put("revision", response.getRevision()).bytes());
    }

    private HttpReply isLeader(GetLeaderResponse response, String identity) {
        Leader leader = response.getLeader();
        boolean self = sessions.guaranteesOwn(leader.getClaimant().getSessionId());
        boolean is = response.hasLeader() && (identity.isEmpty()
                ? self
                : identity.equals(leader.getClaimant().getOwnerId()));
        var json = new Json().put("isLeader", is).put("self", self)
                .put("leader", response.hasLeader() ? leader.getClaimant().getOwnerId() : null);
        return new HttpReply(is ? 200 : 409, json.bytes());
    }

    // Locks.

    private CompletableFuture<HttpReply> locks(HttpCall request) {
        int parts = request.path().size();
        if (request.asks("check-token")) {
            return request.method().equals("POST")
                    ? checkToken(request, request.name(2, parts - 1))
                    : notAllowed(request, "POST");
        }
        if (!request.method().equals("GET")) {
            return notAllowed(request, "GET");
        }
        var read = GetLockRequest.newBuilder()
                .setNamespace(request.parameter("namespace")).setName(request.name(2, parts)).build();
        return reply(services.call(LockServiceGrpc.getGetLockMethod(), read, GetLockResponse.parser(),
                headers(request), request.share()), response -> new HttpReply(200, json(response)));
    }

    private CompletableFuture<HttpReply> checkToken(HttpCall request, String name) {
        long token;
        try {
            token = token(request);
        } catch (InvalidProtocolBufferException | NumberFormatException e) {
            return badRequest(
                    "the request needs one token, a whole number; send either {\"token\": 41} or ?token=41");
        }
        var check = CheckFencingTokenRequest.newBuilder()
                .setNamespace(request.parameter("namespace"))
                .setFence(Fence.newBuilder().setKind(ClaimKind.CLAIM_KIND_LOCK).setName(name)
                        .setFencingToken(token))
                .build();
        return reply(services.call(LockServiceGrpc.getCheckFencingTokenMethod(), check,
                CheckFencingTokenResponse.parser(), headers(request), request.share()), Routes::checked);
    }

    private static long token(HttpCall request) throws InvalidProtocolBufferException {
        String parameter = request.parameter("token");
        String json = text(request.body());
        var body = Struct.newBuilder();
        JsonFormat.parser().merge(json.isBlank() ? "{}" : json, body);
        if (!parameter.isEmpty() && body.getFieldsCount() == 0) {
            return Long.parseLong(parameter);
        }
        if (!parameter.isEmpty() || body.getFieldsCount() != 1 || !body.containsFields("token")
                || Mistakes.inBody(json, false) != null) {
            throw new InvalidProtocolBufferException("not exactly one token");
        }
        Value token = body.getFieldsOrDefault("token", Value.getDefaultInstance());
        double number = token.getNumberValue();
        if (token.hasStringValue()) {
            return Long.parseLong(token.getStringValue());
        }
        if (number != Math.rint(number) || Math.abs(number) > 1L << 53) {
            throw new NumberFormatException("not a whole number that JSON can represent exactly");
        }
        return (long) number;
    }

    private static HttpReply checked(CheckFencingTokenResponse response) {
        boolean valid = response.getState() == FencingTokenState.FENCING_TOKEN_STATE_VALID;
        return new HttpReply(valid ? 200 : 409, new Json()
                .put("valid", valid)
                .put("state", response.getState().name().substring("FENCING_TOKEN_STATE_".length()))
                .put("currentToken", response.getCurrentFencingToken())
                .put("revision", response.getRevision())
                .bytes());
    }

    // Values.

    private CompletableFuture<HttpReply> values(HttpCall request) {
        String key = request.name(2, request.path().size());
        String namespace = request.parameter("namespace");
        String at = request.parameter("if_mod_revision");
        boolean conditional = !at.isEmpty();
        long revision;
        try {
            revision = conditional ? Long.parseLong(at) : 0;
        } catch (NumberFormatException e) {
            return badRequest("if_mod_revision is \"" + at + "\"; use a revision, or 0 for a new key");
        }
        return switch (request.method()) {
            case "GET" -> {
                var get = GetValueRequest.newBuilder().setNamespace(namespace).setKey(key).build();
                yield reply(services.call(ValueServiceGrpc.getGetValueMethod(), get,
                        GetValueResponse.parser(), headers(request), request.share()),
                        response -> value(key, response));
            }
            case "PUT" -> {
                var put = PutValueRequest.newBuilder().setNamespace(namespace).setKey(key)
                        .setValue(ByteString.copyFrom(request.body().array()));
                if (conditional) {
                    put.setIfModRevision(revision);
                }
                yield reply(services.call(ValueServiceGrpc.getPutValueMethod(), put.build(),
                        PutValueResponse.parser(), headers(request), request.share()), Routes::stored);
            }
            case "DELETE" -> {
                var delete = DeleteValueRequest.newBuilder().setNamespace(namespace).setKey(key);
                if (conditional) {
                    delete.setIfModRevision(revision);
                }
                yield reply(services.call(ValueServiceGrpc.getDeleteValueMethod(), delete.build(),
                        DeleteValueResponse.parser(), headers(request), request.share()), Routes::deleted);
            }
            default -> notAllowed(request, "GET, PUT or DELETE");
        };
    }

    private static HttpReply value(String key, GetValueResponse response) {
        if (!response.getFound()) {
            return HttpErrors.of(404, Status.Code.NOT_FOUND, "KEY_NOT_FOUND",
                    "there is no key \"" + key + "\"; PUT it first");
        }
        KeyValue value = response.getValue();
        var json = new Json().put("key", value.getKey());
        putBytes(json, value.getValue());
        return new HttpReply(200, json
                .put("createRevision", value.getCreateRevision())
                .put("modRevision", value.getModRevision())
                .put("version", value.getVersion())
                .put("revision", response.getRevision())
                .bytes());
    }

    private static HttpReply stored(PutValueResponse response) {
        return new HttpReply(200, new Json().put("revision", response.getRevision()).bytes());
    }

    private static HttpReply deleted(DeleteValueResponse response) {
        return new HttpReply(200, new Json()
                .put("deleted", response.getDeleted()).put("revision", response.getRevision()).bytes());
    }

    /** Adds bytes in Base64, and also as text if they are valid UTF-8. */
    private static void putBytes(Json json, ByteString bytes) {
        if (bytes.isValidUtf8()) {
            json.put("value", bytes.toStringUtf8());
        }
        json.putBase64("valueBase64", bytes.toByteArray());
    }

    /** The error if the client of a request without a call is not known; otherwise null. */
    @Nullable
    HttpReply refusal(HttpCall request, String action) {
        StatusRuntimeException refusal = api.refusal(headers(request), action);
        return refusal == null ? null : HttpErrors.of(refusal);
    }

    // Status.

    private CompletableFuture<HttpReply> status(HttpCall request) {
        if (!request.method().equals("GET")) {
            return notAllowed(request, "GET");
        }
        HttpReply refusal = refusal(request, "GET /v1/status");
        if (refusal != null) {
            return now(refusal);
        }
        return reply(api.status(), status -> new HttpReply(200, new Json()
                .put("role", status.role())
                .put("cluster", status.cluster())
                .put("name", status.name())
                .put("ready", status.ready())
                .put("draining", status.draining())
                .put("sessions", status.sessions())
                .put("calls", status.calls())
                .put("revision", status.revision())
                .bytes()));
    }

    // All unary methods.

    private CompletableFuture<HttpReply> method(HttpCall request) {
        String name = request.path().get(1) + "/" + request.path().get(2);
        Descriptors.MethodDescriptor schema = services.schema(name);
        if (schema == null) {
            return now(nowhere());
        }
        if (!request.method().equals("POST")) {
            return notAllowed(request, "POST");
        }
        if (!services.isUnary(name)) {
            return now(HttpErrors.of(501, Status.Code.UNIMPLEMENTED, "STREAM",
                    name + " is a stream, which HTTP/JSON does not support; use gRPC on port 7400"));
        }
        String given = text(request.body());
        String body = given.isBlank() ? "{}" : given;
        String tooLong = Numbers.tooLong(body, schema.getInputType());
        if (tooLong != null) {
            return badRequest("the number of " + tooLong + " is too long; allowed: numbers of 64 bits");
        }
        var message = DynamicMessage.newBuilder(schema.getInputType());
        try {
            JsonFormat.parser().merge(body, message);
        } catch (InvalidProtocolBufferException e) {
            return badRequest("the body is not a valid " + schema.getInputType().getFullName() + " in JSON: "
                    + e.getMessage());
        }
        String mistake = Mistakes.inBody(body, request.writesDefaults());
        if (mistake != null) {
            return badRequest(mistake);
        }
        return reply(services.call(name, message.build().toByteArray(), headers(request), request.share()),
                bytes -> new HttpReply(200, json(schema.getOutputType(), bytes)));
    }

    private static String text(Bytes body) {
        return new String(body.array(), StandardCharsets.UTF_8);
    }

    private static Bytes json(Descriptors.Descriptor type, byte[] bytes) {
        try {
            return json(type.equals(ListValuesResponse.getDescriptor())
                    ? ListValuesResponse.parseFrom(bytes) // Json prints this class faster
                    : DynamicMessage.parseFrom(type, bytes));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the answer of a service has an invalid format", e);
        }
    }

    private static Bytes json(Message message) {
        return Bytes.of((Json.of(message) + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
