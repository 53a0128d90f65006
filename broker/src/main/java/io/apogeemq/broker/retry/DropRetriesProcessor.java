package io.apogeemq.broker.retry;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.Orphans;
import io.apogeemq.broker.redelivery.PopRetries;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.RemotingException;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor;
import io.apogeemq.store.append.AppendReceipt;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * DROP_RETRIES (30054): a group gets none of its retries of one topic. Those that wait become {@link Orphans}, and then the group
 * moves past those that are due.
 *
 * <p>Threads: the admin executor.
 */
final class DropRetriesProcessor implements RequestProcessor {
    private static final Logger log = LoggerFactory.getLogger(DropRetriesProcessor.class);

    private final Core core;
    private final MessageStore store;
    private final MessageCopier copier;

    DropRetriesProcessor(Core core, MessageCopier copier) {
        this.core = core;
        this.store = core.host().store();
        this.copier = copier;
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        var asked = request.fields().as(ResetOffsetRequestHeader.class);
        String group = asked.group();
        String topic = asked.topic();
        if (topic.length() > TopicName.MAX_LENGTH || TopicName.isRetry(topic)) {
            throw RequestRefused.invalid("name the topic that the messages were sent to");
        }
        if (core.groups().configs().findOrNull(group) == null) {
            reply.succeed();
            return;
        }
        Confirmations confirmations = core.state().confirmations();
        confirmations.requireReplicas();
        log.info(
                "retries dropped by an administrator group={} topic={} peer={}",
                group,
                topic,
                reply.connection().remoteAddress());
        core.topics()
                .deleteMessagesOf(Orphans.retriesOf(GroupName.retryTopic(group), topic))
                .thenRunAsync(() -> skipDue(group, topic, reply), core.host().admin())
                .whenComplete(
                        (done, failure) -> {
                            if (failure == null) {
                                confirmations.answer(reply);
                            } else {
                                reply.fail(
                                        ResponseCode.SYSTEM_ERROR,
                                        "some retries may be left, so repeat the request: "
                                                + RemotingException.causeOf(failure).getMessage());
                            }
                        });
    }

    private void skipDue(String group, String topic, Reply reply) {
        String shared = GroupName.retryTopic(group);
        String mark = Orphans.retriesOf(shared, topic);
        Map<MessageQueue, Long> targets = new HashMap<>();
        addTargets(
                targets,
                group,
                shared,
                it ->
                        hasFailed(it)
                                && mark.equals(
                                        Orphans.retriesOf(
                                                shared, it.property(PropertyKeys.RETRY_TOPIC))));
        for (String name : core.state().holdings().withCompanions(topic)) {
            if (TopicMark.isPopRetryTopic(group, name)
                    && TopicMark.poppedTopic(group, name).equals(topic)) {
                addTargets(targets, group, name, DropRetriesProcessor::hasFailed);
            }
        }
        // Its members may have gone further meanwhile.
        targets.entrySet()
                .removeIf(
                        it ->
                                it.getValue()
                                        <= core.progress()
                                                .of(group, it.getKey().topic())
                                                .standing(it.getKey().queueId())
                                                .firstOpen());
        core.offsets().resets().skipTo(group, targets, reply);
    }

    /** A retry topic also has redriven letters, and messages that no listener has seen. */
    private static boolean hasFailed(SourceRecord message) {
        return message.reconsumeTimes() > 0;
    }

    /** The group goes on behind the last dropped message of each queue. What else it passes is appended again. */
    private void addTargets(
            Map<MessageQueue, Long> targets,
            String group,
            String retryTopic,
            Predicate<SourceRecord> isDropped) {
        // The name of a group's own retry topic can also be that of another group's POP retries.
        boolean mayBeShared = retryTopic.equals(GroupName.retryTopic(group));
        Predicate<SourceRecord> isKept =
                isDropped.negate().and(it -> !mayBeShared || PopRetries.poppedTopic(it).isEmpty());
        for (CopyRange due :
                core.topics()
                        .configs()
                        .find(retryTopic)
                        .map(it -> core.progress().unread(group, it))
                        .orElse(List.of())) {
            var end = new AtomicLong();
            read(retryTopic, due, due.endOffset(), isDropped, it -> end.set(it.queueOffset() + 1));
            read(retryTopic, due, end.get(), isKept, this::appendAgain);
            targets.put(
                    new MessageQueue(
                            retryTopic, core.host().identity().brokerName(), due.queueId()),
                    end.get());
        }
    }

    private void read(
            String retryTopic,
            CopyRange due,
            long end,
            Predicate<SourceRecord> isMeant,
            Consumer<SourceRecord> use) {
        QueueCursor cursor = store.queues().cursor(retryTopic, due.queueId(), due.fromOffset());
        if (!cursor.readTo(
                end,
                () -> false,
                found -> SourceRecord.allOf(found).stream().filter(isMeant).forEach(use))) {
            throw RequestRefused.busy("topic '" + retryTopic + "' can't be read now");
        }
    }

    private void appendAgain(SourceRecord retry) {
        var receipt = new AppendReceipt();
        copier.append(Copy.of(retry, retry.topic(), retry.queueId()), receipt);
        if (!receipt.isStored()) {
            throw RequestRefused.busy(receipt.detail());
        }
    }
}
