package io.apogeemq.broker.offset;

import io.apogeemq.broker.topic.LightTopics;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.Connection;
import java.util.Map;

/**
 * FORWARD_COMMITS (30011): what consumers have committed at a slave, usually while the master was away. These commits only
 * move a group forwards, and a pending reset wins.
 *
 * <p>Threads: the replication executor.
 */
public final class ForwardedCommits implements RequestProcessor {
    private final ClientOffsets offsets;
    private final OffsetTable table;
    private final ReaderRules readers;
    private final LightTopics topics;

    public ForwardedCommits(
            ClientOffsets offsets, OffsetTable table, ReaderRules readers, LightTopics topics) {
        this.offsets = offsets;
        this.table = table;
        this.readers = readers;
        this.topics = topics;
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        for (OffsetRow row :
                OffsetRow.allOf(ConsumerOffsetTable.fromJson(request.bodyBytes()), Map.of())) {
            if (readers.admitsForwarded(row.group(), row.topic())) {
                topics.find(row.topic()).ifPresent(topic -> commit(row, topic, reply.connection()));
            }
        }
        reply.succeed();
    }

    private void commit(OffsetRow row, TopicConfig topic, Connection slave) {
        for (OffsetRow.Cell cell : row.cells()) {
            boolean isTaken =
                    topic.hasQueue(cell.queueId())
                            && offsets.advanceForSlave(
                                            row.group(),
                                            row.topic(),
                                            cell.queueId(),
                                            cell.offset(),
                                            slave)
                                    == CommitResult.STORED;
            if (!isTaken) {
                table.recordAgain(row.group(), row.topic(), cell.queueId()); // corrects the slave
            }
        }
    }
}
