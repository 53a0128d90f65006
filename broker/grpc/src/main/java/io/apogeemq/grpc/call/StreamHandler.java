package io.apogeemq.grpc.call;

/** Serves one call that is a stream in either direction. What it throws ends the call as a refusal. */
public interface StreamHandler<Q> {
    void onRequest(Q request);

    /** The client has read enough for more to be sent. */
    default void onReady() {}

    /** @param isDelivered false if the call was cancelled, or its connection lost, before all was sent */
    default void onEnd(boolean isDelivered) {}
}
