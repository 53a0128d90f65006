package io.apogeemq.broker.pop;

import io.apogeemq.broker.lite.Cursor;
import io.apogeemq.broker.lite.Inbox;
import io.apogeemq.broker.lite.LiteGroup;
import io.apogeemq.broker.lite.LiteGroups;
import io.apogeemq.broker.lite.OpenLeases;
import io.apogeemq.broker.lite.Subscriber;
import io.apogeemq.broker.pull.WaitList;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lite.PopLiteRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageReads;
import java.util.ArrayList;
import java.util.List;

/**
 * Where one lite pop looks and waits: the channels of its client that have their turn.
 *
 * <p>Threads: as its {@link Poll}.
 */
final class ChannelReader implements QueueChoice {
    /** Channels that one look tries. Most give a message, so an answer is full long before. */
    private static final int MAX_VISITS = 256;

    private record Found(LiteGroup group, Subscriber subscriber, Inbox inbox) {}

    private final LiteGroups groups;
    private final PopLiteRequestHeader header;
    private volatile Found found; // by the last look

    private ChannelReader(LiteGroups groups, PopLiteRequestHeader header) {
        this.groups = groups;
        this.header = header;
    }

    /** Handles POP_LITE_MESSAGE (200070), which is an orderly pop from the channels of one client. */
    static void pop(PopProcessor pops, LiteGroups groups, RemotingCommand request, Reply reply) {
        var lite = PopLiteRequestHeader.read(request.fields());
        var header =
                new PopMessageRequestHeader(
                        lite.consumerGroup(),
                        lite.topic(),
                        PopMessageRequestHeader.ANY_QUEUE,
                        lite.maxMsgNum(),
                        lite.invisibleTime(),
                        lite.pollTime(),
                        lite.bornTime(),
                        PopMessageRequestHeader.FROM_FIRST,
                        "",
                        "",
                        true,
                        lite.attemptId(),
                        lite.hold());
        pops.start(header, new ChannelReader(groups, lite), request, reply);
    }

    @Override
    public void admit(Reply reply) {
        LiteGroup group = groups.admit(header.consumerGroup(), header.topic(), reply);
        Subscriber subscriber =
                group.popping(header.clientId(), reply, header.reportUnsubscribed());
        found = new Found(group, subscriber, group.inboxOf(subscriber));
    }

    @Override
    public Ask inOrder(Ask sent, PopTopic parent, PopGate gate) {
        return sent;
    }

    @Override
    public RemotingCommand answer(PoppedRecords records, String brokerName, long rest) {
        return records.toLiteResponse();
    }

    @Override
    public WaitList waiting(PopTopic parent) {
        return found.inbox.waiting();
    }

    @Override
    public boolean hasNews(Ask ask, PopTopic parent, int queueCount, MessageReads store) {
        return found.group.hasNews(found.inbox);
    }

    @Override
    public void passOn(Ask ask, PopTopic parent, MessageReads store) {
        found.group.passOn(found.inbox);
    }

    @Override
    public void fill(Round round, PopTopic parent, TopicConfig config, boolean isRepeat) {
        LiteGroup group = found.group;
        List<Cursor> popped = new ArrayList<>();
        try {
            for (OpenLeases earlier : group.ofAttempt(found.subscriber, header.attemptId())) {
                visit((ChannelQueue) earlier, round, popped);
            }
            for (int left = Math.min(MAX_VISITS, group.turns(found.inbox));
                    left > 0 && round.hasRoom();
                    left--) {
                OpenLeases next =
                        group.nextOrNull(
                                found.inbox, cursor -> new ChannelQueue(parent, group, cursor));
                if (next == null) {
                    break;
                }
                var channel = (ChannelQueue) next;
                visit(channel, round, popped);
                if (round.hasSkippedCold()) { // or busy channels would keep it back for ever
                    group.keepTurn(found.inbox, channel.cursor());
                    break;
                }
            }
        } finally {
            if (!popped.isEmpty()) {
                group.answered(found.subscriber, header.attemptId(), popped);
                group.passOn(found.inbox);
            }
        }
    }

    private void visit(ChannelQueue channel, Round round, List<Cursor> popped) {
        PopQueue queue = channel.queue();
        int before = round.records().messages();
        try {
            round.repeatOrVisit(queue);
        } finally {
            if (round.records().messages() > before) {
                channel.describe();
                popped.add(channel.cursor());
            } else if (!channel.releaseIfEmpty() && queue.hasReturned(true, "")) {
                queue.offer(); // it was left out
            }
        }
    }
}
