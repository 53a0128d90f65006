package io.apogeemq.broker.send;

import io.apogeemq.broker.send.dedup.Claim;
import io.apogeemq.broker.send.dedup.FirstCopy;
import io.apogeemq.broker.send.dedup.SortedBatch;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.send.SendHints;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchOutcome;
import io.apogeemq.store.append.Crc31;
import io.apogeemq.store.append.HostAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * The send that a thread is handling. Each step of {@link SendProcessor} reads what the steps before
 * it have found, and fills in its own fields.
 *
 * <p>Threads: confined to one, and reused for all its sends, so that the steps allocate nothing to
 * pass their results on.
 */
final class Send implements AutoCloseable {
    static final long NOW = 0;

    private static final int ADDRESSES = 64;

    /** The thread that handles a send. Only an io thread publishes before it sends the answers. */
    enum On {
        IO,
        ADMIN,
        DEDUP
    }

    final PropertyRewrite properties;
    final BatchRewrite batchRewrite;
    final Claim claim;
    final AppendReceipt receipt = new AppendReceipt();
    private final InetSocketAddress[] peers = new InetSocketAddress[ADDRESSES];
    private final HostAddress[] hosts = new HostAddress[ADDRESSES];

    RemotingCommand request;
    Reply reply;
    On thread;
    SendMessageRequestHeader header;

    // 1. MessageChecks
    TopicConfig topic;
    SendHints hints;
    int namedQueueId; // negative: any

    // 2. Destinations. There is either a message or a batch.
    int queueId; // in the topic, also if the message first waits in another
    long dueMillis;
    Waits waits;
    AppendRequest message;
    BatchAppendRequest batch;
    Runnable staging; // null unless the message enters further queues
    String scope = ""; // the names of those queues

    // 3. Repeats
    boolean deduplicates;
    FirstCopy firstCopy; // null unless the message is a repeat
    SortedBatch sorted; // null unless the batch was compared with earlier messages

    // 4. Appends. A single message has the receipt.
    BatchOutcome.Appended appended;

    /** What a message waits for in an internal topic, before it is copied to its own. */
    enum Waits {
        NOT,
        FOR_TIME,
        FOR_COMMIT
    }

    Send(PropertyRewrite properties, BatchRewrite batchRewrite, Claim claim) {
        this.properties = properties;
        this.batchRewrite = batchRewrite;
        this.claim = claim;
    }

    Send begin(RemotingCommand request, Reply reply, On thread) {
        this.header = SendMessageRequestHeader.read(request.code(), request.fields());
        this.request = request;
        this.reply = reply;
        this.thread = thread;
        return this;
    }

    boolean isBatch() {
        return header.batch() || request.code() == RequestCode.SEND_BATCH_MESSAGE;
    }

    /** The request as one record, with its rewritten properties. */
    AppendRequest asRecord(
            String storedIn, int queue, int sysFlag, HostAddress storeHost, ByteBuffer body) {
        return new AppendRequest(
                storedIn,
                queue,
                header.flag(),
                sysFlag,
                header.bornTimestamp(),
                bornHost(),
                storeHost,
                header.reconsumeTimes(),
                0,
                body,
                Crc31.of(body),
                properties.bytes(),
                0,
                properties.length());
    }

    /** The encoded address of the producer. Direct mapped: a collision only costs a conversion. */
    HostAddress bornHost() {
        InetSocketAddress peer =
                Forwarded.sender(request.fields(), reply.connection().remoteAddress());
        int slot = peer.hashCode() & (ADDRESSES - 1);
        if (!peer.equals(peers[slot])) {
            peers[slot] = peer;
            hosts[slot] = HostAddress.of(peer);
        }
        return hosts[slot];
    }

    /** Lets go of the request: an io thread keeps this object beyond the end of a role. */
    @Override
    public void close() {
        claim.close();
        batchRewrite.end();
        request = null;
        reply = null;
        header = null;
        topic = null;
        hints = null;
        message = null;
        batch = null;
        staging = null;
        scope = "";
        deduplicates = false;
        firstCopy = null;
        sorted = null;
        appended = null;
    }
}
