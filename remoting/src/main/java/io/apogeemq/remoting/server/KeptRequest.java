package io.apogeemq.remoting.server;

import io.apogeemq.remoting.command.RemotingCommand;
import io.netty.buffer.Unpooled;

/**
 * A request that a processor puts off, with its reply. It is copied to the heap: it holds no read
 * buffer, takes nothing from the memory for frames, and needs no release. Its keeper limits how many
 * there are.
 *
 * <p>Threads: one at a time.
 */
public final class KeptRequest {
    /** The objects around header and body, with the index of a send's fields. */
    private static final int OVERHEAD_BYTES = 768;

    private final RemotingCommand request;
    private final Reply reply;

    public KeptRequest(RemotingCommand request, Reply reply) {
        RemotingCommand detached = request.detach();
        try {
            this.request = detached.withBody(Unpooled.wrappedBuffer(request.bodyBytes()));
        } finally {
            detached.release();
        }
        this.reply = reply;
    }

    /** The heap that keeping this request would take. */
    public static int heapBytes(RemotingCommand request) {
        return request.receivedBytes() + OVERHEAD_BYTES;
    }

    public Reply reply() {
        return reply;
    }

    /** Processes it now; an exception becomes the answer, as for any request. */
    public void process(RequestProcessor processor) {
        RequestDispatcher.run(processor, request, reply);
    }
}
