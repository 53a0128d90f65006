package io.apogeemq.grpc.call;

import io.apogeemq.grpc.status.Refusal;

/** The sending side of a call. Once it has ended, in whatever way, everything here is ignored. */
public interface Responses<R> {
    void send(R response);

    /** False while the client has not read enough of what was sent. */
    boolean isReady();

    void complete();

    /** Sends the status and ends the call. */
    void refuse(Throwable failure);

    /** Ends the call with an error of gRPC itself, which also voids the responses that were sent. */
    void fail(Refusal reason);
}
