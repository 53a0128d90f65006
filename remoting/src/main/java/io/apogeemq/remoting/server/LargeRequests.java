package io.apogeemq.remoting.server;

import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;

/**
 * Limits the heap that requests take while they are parsed. Three bytes of JSON can become eighty bytes of
 * objects, and every thread may be parsing. The body of a message is not parsed, so it does not count.
 */
record LargeRequests(RequestProcessor processor, boolean carriesMessages)
        implements RequestProcessor {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    private static final long MAX_BYTES = Math.max(4 << 20, HEAP_BYTES / 64);
    private static final int SMALL_BYTES = 128 << 10;
    private static final int GROWTH = 24;

    @Override
    public void process(RemotingCommand request, Reply reply) throws Exception {
        int bytes =
                request.receivedBytes() - (carriesMessages ? request.body().readableBytes() : 0);
        if (bytes <= SMALL_BYTES) {
            processor.process(request, reply);
            return;
        }
        if (bytes > MAX_BYTES && !isImport(request, reply)) {
            throw RequestRefused.invalid(
                    "the request has "
                            + bytes
                            + " bytes besides messages, and the limit is "
                            + MAX_BYTES
                            + "; split it, or give the server a larger -Xmx");
        }
        Charge charge = reply.account().charge(Holding.PARSING, (long) bytes * GROWTH);
        try {
            processor.process(request, reply);
        } finally {
            charge.release();
        }
    }

    /** Tools send all topics or groups of a broker in one list, which is applied as a whole. */
    private static boolean isImport(RemotingCommand request, Reply reply) {
        return (request.code() == RequestCode.UPDATE_AND_CREATE_TOPIC_LIST
                        || request.code() == RequestCode.PREVIEW_TOPIC_UPDATE
                        || request.code() == RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST)
                && reply.rights().isSuperUser();
    }
}
