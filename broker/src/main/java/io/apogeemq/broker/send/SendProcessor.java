package io.apogeemq.broker.send;

import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import java.util.function.Supplier;

/**
 * Stores messages: SEND_MESSAGE (10), SEND_MESSAGE_V2 (310) and SEND_BATCH_MESSAGE (320).
 *
 * <p>Threads: runs on the io thread. Two steps may have to wait for the disk: the first to create a
 * topic, the third to compare a message with an earlier one. They hand the send to another thread, where
 * it starts over, because its topic may have been closed or deleted meanwhile.
 *
 * <p>Hot path: no map, no copy of the body, one pass over the properties; allocates the header, the
 * append request, and the two ids of the answer.
 */
final class SendProcessor implements RequestProcessor {
    private final MessageChecks checks;
    private final Requesters requesters;
    private final Destinations destinations;
    private final LightSends lightSends;
    private final PackedSend packed;
    private final Repeats repeats;
    private final Appends appends;
    private final Receipts receipts;
    private final ThreadLocal<Send> current;
    private final RequestProcessor onAdminThread = (kept, same) -> run(kept, same, Send.On.ADMIN);
    private final RequestProcessor onDedupThread = (kept, same) -> run(kept, same, Send.On.DEDUP);

    SendProcessor(
            MessageChecks checks,
            Requesters requesters,
            Destinations destinations,
            LightSends lightSends,
            PackedSend packed,
            Repeats repeats,
            Appends appends,
            Receipts receipts,
            Supplier<Send> newSend) {
        this.checks = checks;
        this.requesters = requesters;
        this.destinations = destinations;
        this.lightSends = lightSends;
        this.packed = packed;
        this.repeats = repeats;
        this.appends = appends;
        this.receipts = receipts;
        this.current = ThreadLocal.withInitial(newSend);
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        run(request, reply, Send.On.IO);
    }

    private void run(RemotingCommand request, Reply reply, Send.On thread) {
        Send send = current.get().begin(request, reply, thread);
        reply.concerns(send.header.topic(), send.header.producerGroup());
        try (send) {
            if (thread != Send.On.IO) {
                reply.rights().check(request);
            }
            if (!checks.check(send, onAdminThread)) {
                return;
            }
            requesters.noteIfRequest(send);
            destinations.choose(send);
            lightSends.choose(send);
            if (PackedSend.takes(send)) {

                packed.store(send, onDedupThread);
            } else if (repeats.sortOut(send, onDedupThread)) {
                appends.append(send);
                receipts.acknowledge(send);
            }
        } catch (RequestRefused e) {
            receipts.refuse(reply, e);
        }
    }
}
