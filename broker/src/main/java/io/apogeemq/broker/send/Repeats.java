package io.apogeemq.broker.send;

import io.apogeemq.broker.send.dedup.Deduplicator;
import io.apogeemq.broker.send.dedup.NamedCopies;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.server.RequestProcessor;

/**
 * The third step of a send: finds the messages that are stored already. An io thread can only prove
 * that a message is new. Any other send starts over on the thread {@code dedup}, which reads the disk.
 *
 * <p>Threads: safe for any thread. Errors: {@link RequestRefused} if too many sends wait.
 */
final class Repeats {
    private final Deduplicator deduplicator;
    private final NamedCopies namedCopies;

    Repeats(Deduplicator deduplicator, NamedCopies namedCopies) {
        this.deduplicator = deduplicator;
        this.namedCopies = namedCopies;
    }

    /**
     * Notes the repeats and claims the new messages, or returns false if the send was handed over for
     * that. A one-way send that finds no room to wait counts as new.
     *
     * @param onDedupThread takes a send that was handed over
     */
    boolean sortOut(Send send, RequestProcessor onDedupThread) {
        // A recall often has the key and the body of its message.
        send.deduplicates = !send.properties.isRecall() && send.claim.begin(send.topic, send.scope);
        if (send.thread == Send.On.DEDUP) {
            compare(send);
            return true;
        }
        boolean mustWait =
                send.hints.isRepeat() || deduplicator.mustWait(send.topic, send.reply.connection());
        if (mustWait && handOver(send, onDedupThread)) {
            return false;
        }
        return claimIfNew(send) || !handOver(send, onDedupThread);
    }

    /** The same for a batch that becomes one record. It is a repeat only if it names its first copy. */
    boolean sortOutWhole(Send send, RequestProcessor onDedupThread) {
        if (!send.hints.isRepeat()) {
            return true;
        }
        if (send.thread != Send.On.DEDUP) {
            return !handOver(send, onDedupThread);
        }
        send.firstCopy =
                namedCopies.ofWhole(send.topic, send.batch, send.hints.firstCopies()).orElse(null);
        return true;
    }

    private static boolean claimIfNew(Send send) {
        return !send.deduplicates
                || (send.batch == null
                        ? send.claim.tryTake(send.message)
                        : send.claim.tryTake(send.batch));
    }

    private boolean handOver(Send send, RequestProcessor next) {
        return deduplicator.handOver(
                send.topic, send.request, send.reply, send.thread == Send.On.IO, next);
    }

    private void compare(Send send) {
        if ((send.hints.isRepeat() && findNamedCopies(send)) || claimIfNew(send)) {
            return;
        }
        if (send.batch == null) {
            send.firstCopy = send.claim.takeUnlessRepeat(send.message).orElse(null);
        } else {
            send.sorted = send.claim.takeUnlessRepeats(send.batch);
        }
    }

    private boolean findNamedCopies(Send send) {
        String offsetIds = send.hints.firstCopies();
        if (send.batch == null) {
            send.firstCopy =
                    namedCopies.of(send.topic, send.scope, send.message, offsetIds).orElse(null);
        } else {
            send.sorted = namedCopies.of(send.topic, send.batch, offsetIds).orElse(null);
        }
        return send.firstCopy != null || send.sorted != null;
    }
}
