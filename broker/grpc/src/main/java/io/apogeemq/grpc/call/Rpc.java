package io.apogeemq.grpc.call;

import apache.rocketmq.v2.Code;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.inspect.Refused.Stake;
import io.apogeemq.remoting.protocol.inspect.Refused.Subject;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.io.IOException;
import java.io.InputStream;

/**
 * One call on the wire: admits it, accounts for its memory, parses its requests for the handler, and
 * sends what that answers. It uses gRPC's lowest public layer, which has no queue and no copy.
 */
final class Rpc<Q, R> extends ServerCall.Listener<InputStream> implements Responses<R> {
    private final ServerCall<InputStream, R> stream;
    private final Rpcs.Definition<Q, R> definition;
    private final Peer peer;
    private final boolean hasOneRequest;
    private Call call; // null, as the handler, if it was not admitted
    private StreamHandler<Q> handler;
    private Uploads.Upload upload; // null unless it was admitted, and has one request
    private Q request; // the only one, until the call ends
    private long unwantedBytes;
    private boolean hasSentHeaders;
    private boolean isClosed;

    Rpc(ServerCall<InputStream, R> stream, Rpcs.Definition<Q, R> definition, Peer peer) {
        this.stream = stream;
        this.definition = definition;
        this.peer = peer;
        this.hasOneRequest = stream.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    void start(Metadata headers) {
        ArrivingBytes.reportTo(this);
        try {
            Forwarded identity = peer.identity(headers);
            Client client = peer.client(headers, identity);
            call =
                    new Call(
                            peer,
                            client,
                            identity,
                            stream.getMethodDescriptor().getType(),
                            Context.current().getDeadline());
            call.charge().add(0);
            upload = hasOneRequest ? peer.uploads().begin(call.charge()) : null;
            handler = definition.handlers().apply(call, this);
        } catch (RuntimeException e) {
            refuse(e);
        }
        stream.request(
                Integer.MAX_VALUE); // otherwise gRPC would buffer bytes without reporting them
    }

    void onBytes(long bytes) {
        if (isClosed) {
            unwantedBytes += bytes;
            peer.addUnwanted(bytes);
            return;
        }
        try {
            if (hasOneRequest) {
                upload.onBytes(bytes);
            } else {
                call.charge().add(bytes);
            }
        } catch (Refusal e) {
            refuse(e);
        }
    }

    @Override
    public void onMessage(InputStream message) {
        if (isClosed) {
            return;
        }
        try {
            byte[] bytes = new byte[message.available()]; // exact, since nothing is compressed
            message.readNBytes(bytes, 0, bytes.length);
            if (!hasOneRequest) {
                handler.onRequest(definition.reader().read(bytes));
                call.charge().remove(bytes.length);
            } else if (request == null) {
                upload.onArrived();
                request = definition.reader().read(bytes);
            } else {
                throw new Refusal(Code.BAD_REQUEST, "this RPC takes one request, and got two");
            }
        } catch (IOException | RuntimeException e) {
            refuse(e);
        }
    }

    @Override
    public void onHalfClose() {
        if (isClosed || !hasOneRequest) {
            complete();
            return;
        }

        try {
            if (request == null) {
                throw new Refusal(Code.BAD_REQUEST, "the call has no request");
            }
            handler.onRequest(request);
        } catch (RuntimeException e) {
            refuse(e);
        }
    }

    @Override
    public void onReady() {
        if (!isClosed) {
            handler.onReady();
        }
    }

    @Override
    public void onComplete() {
        end(true);
    }

    @Override
    public void onCancel() {
        end(false);
    }

    private void end(boolean isDelivered) {
        isClosed = true;
        request = null;
        peer.addUnwanted(-unwantedBytes);
        if (call != null) {
            call.markOver();
            try {
                if (handler != null) {
                    handler.onEnd(isDelivered);
                }
            } finally {
                call.leave();
                if (upload != null) {
                    upload.end();
                }
            }
        }
    }

    @Override
    public void send(R response) {
        if (isClosed) {
            return;
        }
        if (!hasSentHeaders) {
            hasSentHeaders = true;
            stream.sendHeaders(new Metadata());
        }
        stream.sendMessage(response);
    }

    @Override
    public boolean isReady() {
        return !isClosed && stream.isReady();
    }

    @Override
    public void complete() {
        close(io.grpc.Status.OK);
    }

    /** SDKs read the status of a response, but only notice the end of a stream that goes both ways. */
    @Override
    public void refuse(Throwable failure) {
        Refusal refusal = Statuses.refusal(failure);
        count(refusal);
        send(definition.refusals().apply(refusal.status()));
        close(hasOneRequest ? io.grpc.Status.OK : refusal.transportStatus());
    }

    @Override
    public void fail(Refusal reason) {
        count(reason);
        close(reason.transportStatus());
    }

    private void count(Refusal refusal) {
        if (isClosed || refusal.code() == Code.MESSAGE_NOT_FOUND) {
            return;
        }
        String method = stream.getMethodDescriptor().getBareMethodName();
        Stake stake = "SendMessage".equals(method) ? Stake.MESSAGES : Stake.PROGRESS;
        CallNames names = CallNames.of(request);
        peer.countRefused(
                new Subject(stake, method, refusal.code().name(), names.topic(), names.group(), ""),
                call == null ? "" : call.client().id(),
                refusal.getMessage());
    }

    private void close(io.grpc.Status status) {
        if (!isClosed) {
            isClosed = true;
            if (call != null) {
                call.markOver();
            }
            stream.close(status, new Metadata());
        }
    }
}
