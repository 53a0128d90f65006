package io.apogeemq.broker.pop;

import io.apogeemq.broker.group.ConsumeModes;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.RequestRefused;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles SET_MESSAGE_REQUEST_MODE (401). Pulls and pops share the committed offset, so a group switches without a
 * jump: pops begin there, and pulls behind all that was popped.
 *
 * <p>Threads: the admin executor; a change is answered when it is confirmed.
 */
final class ModeProcessor implements RequestProcessor {
    private static final Logger log = LoggerFactory.getLogger(ModeProcessor.class);

    private final StateFeature state;
    private final TopicConfigs topics;
    private final GroupFeature groups;
    private final PopTopics popped;
    private final LeaseTable leases;

    ModeProcessor(
            StateFeature state,
            TopicConfigs topics,
            GroupFeature groups,
            PopTopics popped,
            LeaseTable leases) {
        this.state = state;
        this.topics = topics;
        this.groups = groups;
        this.popped = popped;
        this.leases = leases;
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        RequestMode mode = RequestMode.fromJson(request.bodyBytes());
        String group = mode.consumerGroup();
        state.confirmations().requireReplicas();
        state.journal()
                .change(
                        () -> {
                            check(mode, reply);
                            return List.of(ConsumeModes.entry(mode));
                        });
        if (mode.mode() == RequestMode.Mode.PULL) {
            leases.handOver(
                    popped.findOrAdd(group, mode.topic()).knownQueues().stream()
                            .filter(it -> it.mark() == TopicMark.ORIGINAL)
                            .toList());
        }
        popped.longPolls().wakeGroup(group, mode.topic());
        groups.rebalance(group);
        log.info(
                "consume mode set group={} topic={} mode={} popShareQueueNum={}",
                group,
                mode.topic(),
                mode.mode(),
                mode.popShareQueueNum());
        state.confirmations().answer(reply);
    }

    private void check(RequestMode mode, Reply reply) {
        if (TopicName.isRetry(mode.topic())) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "retry topic '"
                            + mode.topic()
                            + "' has no mode: name the topic that the group consumes");
        }
        if (topics.find(mode.topic()).isEmpty()) {
            throw new RequestRefused(
                    ResponseCode.TOPIC_NOT_EXIST,
                    "topic[" + mode.topic() + "] not exist: create it (mqadmin updateTopic)");
        }
        if (groups.configs().findOrCreate(mode.consumerGroup(), reply) == null) {
            throw new RequestRefused(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "subscription group ["
                            + mode.consumerGroup()
                            + "] does not exist, create it (mqadmin updateSubGroup)");
        }
        if (!reply.rights().isSuperUser()) {
            groups.configs()
                    .charges()
                    .popping(mode.consumerGroup(), topics.find(mode.topic()).orElseThrow(), reply);
        }
    }
}
