package io.apogeemq.broker.topic;

import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageReads;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * CLEAN_UNUSED_TOPIC (316): deletes the queues of topics that no longer exist. A deletion leaves
 * none, but a store from RocketMQ may have them.
 *
 * <p>Threads: the admin executor; the answer follows when the deletion is confirmed.
 */
final class UnusedQueues {
    private static final Logger log = LoggerFactory.getLogger(UnusedQueues.class);

    private final TopicConfigs topics;
    private final SystemTopics system;
    private final TopicDeletions deletions;
    private final MessageReads store;
    private final Confirmations confirmations;
    private final Executor admin;

    UnusedQueues(
            TopicConfigs topics,
            SystemTopics system,
            TopicDeletions deletions,
            MessageReads store,
            Confirmations confirmations,
            Executor admin) {
        this.topics = topics;
        this.system = system;
        this.deletions = deletions;
        this.store = store;
        this.confirmations = confirmations;
        this.admin = admin;
    }

    /** RocketMQ's tool sends this to slaves, too. They delete what their master deletes. */
    void clean(RemotingCommand request, Reply reply) {
        if (!topics.isChangeable()) {
            reply.send(
                    RemotingCommand.response(
                            ResponseCode.SUCCESS,
                            "a slave deletes the queues that its master deletes"));
            return;
        }
        List<String> unused =
                store.queueCounts().keySet().stream()
                        .filter(topic -> LostTopics.isOrdinary(topic) && !system.contains(topic))
                        .filter(topic -> topics.find(topic).isEmpty())
                        .toList();
        if (unused.isEmpty()) {
            reply.succeed();
            return;
        }
        confirmations.requireReplicas();
        log.info(
                "deleting queues without a topic on request topics={} peer={}",
                unused,
                reply.connection().remoteAddress());
        Confirmations.answer(
                deletions.deleteQueuesOf(unused, confirmations, admin), reply, new byte[0]);
    }
}
