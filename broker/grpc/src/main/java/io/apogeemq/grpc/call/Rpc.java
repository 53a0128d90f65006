package io.apogeemq.grpc.call;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.protocol.Forwarded;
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
        CallTracer.reportTo(this);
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
            call.client().endCall();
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
        Status status = CallRefusals.statusIn(response);
        if (status.getCode() != Code.OK) {
            report(status.getCode(), status.getMessage());
        }
        write(response);
    }

    private void write(R response) {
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
        write(definition.refusals().apply(refusal.status()));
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
        peer.countRefused(refusal.code());
        report(refusal.code(), refusal.getMessage());
    }

    private void report(Code code, String text) {
        String method = stream.getMethodDescriptor().getBareMethodName();
        report(CallRefusals.byGateway(method, code, CallNames.of(request)), text);
    }

    /** Tells the doctor of a refusal, unless the call has had its answer. */
    void report(Subject subject, String text) {
        if (!isClosed) {
            peer.report(subject, call == null ? "" : call.client().id(), text);
        }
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
