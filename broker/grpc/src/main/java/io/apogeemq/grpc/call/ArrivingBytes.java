package io.apogeemq.grpc.call;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;

/** Reports the bytes that gRPC buffers for a call, which it otherwise shows only as a whole request. */
public final class ArrivingBytes extends ServerStreamTracer {
    private static final Context.Key<ArrivingBytes> KEY = Context.key("arriving");

    private Rpc<?, ?> receiver; // null until the call has started; nothing is buffered before

    private ArrivingBytes() {}

    public static ServerStreamTracer.Factory factory() {
        return new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new ArrivingBytes();
            }
        };
    }

    /** Call while the call starts. */
    static void reportTo(Rpc<?, ?> receiver) {
        KEY.get().receiver = receiver;
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(KEY, this);
    }

    @Override
    public void inboundWireSize(long bytes) {
        if (receiver != null) {
            receiver.onBytes(bytes);
        }
    }
}
