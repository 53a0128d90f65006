package io.apogeemq.grpc.call;

import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.Status;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.apogeemq.grpc.status.Refusal;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The table of RPCs. Every other one is answered as not offered.
 *
 * <p>Threads: filled by one thread before the server starts.
 */
public final class Rpcs extends HandlerRegistry {
    /** @param refusals makes the response that holds only a status */
    record Definition<Q, R>(
            RequestReader<Q> reader,
            Function<Status, R> refusals,
            BiFunction<Call, Responses<R>, StreamHandler<Q>> handlers) {}

    /** Leaves parsing to {@link Rpc}, which can answer bad input with a status. */
    public static final MethodDescriptor.Marshaller<InputStream> UNPARSED =
            new MethodDescriptor.Marshaller<>() {
                @Override
                public InputStream stream(InputStream value) {
                    return value;
                }

                @Override
                public InputStream parse(InputStream stream) {
                    return stream;
                }
            };

    private final Map<String, ServerMethodDefinition<?, ?>> byName = new HashMap<>();

    /** Adds an RPC with one request and one response. Its handler throws or fails to refuse. */
    public <Q, R> void unary(
            MethodDescriptor<Q, R> method, BiFunction<Call, Q, CompletableFuture<R>> handler) {
        unary(method, RequestReader.of(parser(method.getRequestMarshaller())), handler);
    }

    /** The same for a request that may be large. */
    public <Q, R> void unary(
            MethodDescriptor<Q, R> method,
            RequestReader<Q> reader,
            BiFunction<Call, Q, CompletableFuture<R>> handler) {
        stream(
                method,
                reader,
                (call, out) ->
                        request ->
                                call.keepMemoryFor(handler.apply(call, request))
                                        .whenComplete(
                                                (response, failure) ->
                                                        answer(out, response, failure)));
    }

    private static <R> void answer(Responses<R> out, R response, Throwable failure) {
        if (failure == null) {
            out.send(response);
            out.complete();
        } else {
            out.refuse(failure);
        }
    }

    /** Adds an RPC that has a handler for each call. */
    public <Q, R> void stream(
            MethodDescriptor<Q, R> method,
            RequestReader<Q> reader,
            BiFunction<Call, Responses<R>, StreamHandler<Q>> handlers) {
        Parser<R> responses = parser(method.getResponseMarshaller());
        Definition<Q, R> definition =
                new Definition<>(reader, status -> withOnly(status, responses), handlers);
        byName.put(
                method.getFullMethodName(),
                ServerMethodDefinition.create(
                        method.toBuilder(UNPARSED, method.getResponseMarshaller()).build(),
                        (stream, headers) -> start(stream, headers, definition)));
    }

    @SuppressWarnings("unchecked") // the prototype is a T
    private static <T> Parser<T> parser(MethodDescriptor.Marshaller<T> generated) {
        T prototype = ((MethodDescriptor.PrototypeMarshaller<T>) generated).getMessagePrototype();
        return (Parser<T>) ((MessageLite) prototype).getParserForType();
    }

    /** Every response of the protocol has its status in field 1, so all encode it alike. */
    private static <R> R withOnly(Status status, Parser<R> responses) {
        try {
            return responses.parseFrom(
                    HeartbeatResponse.newBuilder().setStatus(status).build().toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a response has no status in field 1", e);
        }
    }

    private static <Q, R> ServerCall.Listener<InputStream> start(
            ServerCall<InputStream, R> stream, Metadata headers, Definition<Q, R> definition) {
        Peer peer = stream.getAttributes().get(Peers.PEER);
        if (peer == null) { // the connection is closed already
            stream.close(io.grpc.Status.UNAVAILABLE, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        Rpc<Q, R> rpc = new Rpc<>(stream, definition, peer);
        rpc.start(headers);
        return rpc;
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
        ServerMethodDefinition<?, ?> method = byName.get(name);
        return method != null ? method : notOffered(name);
    }

    private static ServerMethodDefinition<?, ?> notOffered(String name) {
        io.grpc.Status status =
                io.grpc.Status.UNIMPLEMENTED.withDescription(
                        "ApogeeMQ does not offer the RPC "
                                + Refusal.quoted(name)
                                + ": use a producer, a simple consumer or a push consumer, and"
                                + " mqadmin for administration");
        return ServerMethodDefinition.create(
                MethodDescriptor.newBuilder(UNPARSED, UNPARSED)
                        .setFullMethodName(name)
                        .setType(MethodDescriptor.MethodType.UNKNOWN)
                        .build(),
                (stream, headers) -> {
                    stream.close(status, new Metadata());
                    stream.request(Integer.MAX_VALUE);
                    return new ServerCall.Listener<>() {};
                });
    }
}
