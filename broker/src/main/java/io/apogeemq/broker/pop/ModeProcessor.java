package io.apogeemq.broker.pop;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.group.ConsumeModes;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles SET_MESSAGE_REQUEST_MODE (401). Pulls and pops share the committed offset, so a group switches without a
 * jump: pops begin there, and pulls behind all that was popped.
 *
 * <p>Threads: the admin executor; a change is answered when it is confirmed.
 */
final class ModeProcessor implements RequestProcessor {
    static final String KIND = "consume mode";

    private static final Logger log = LoggerFactory.getLogger(ModeProcessor.class);

    private static final Pattern VALUE = Pattern.compile("(PULL|POP) (-?\\d{1,10})");

    private final StateFeature state;
    private final TopicConfigs topics;
    private final GroupFeature groups;
    private final PopTopics popped;
    private final LeaseTable leases;

    ModeProcessor(Core core, PopTopics popped, LeaseTable leases) {
        this.state = core.state();
        this.topics = core.topics().configs();
        this.groups = core.groups();
        this.popped = popped;
        this.leases = leases;
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        set(WireJson.read(request.bodyBytes(), RequestMode.class), false, reply);
        state.confirmations().answer(reply);
    }

    Stream<Setting> settings() {
        return groups.modes().all().all().stream()
                .map(
                        it ->
                                new Setting(
                                        KIND,
                                        it.topic(),
                                        it.consumerGroup(),
                                        it.mode() + " " + it.popShareQueueNum()));
    }

    void set(Setting setting, Reply reply) {
        Matcher value = VALUE.matcher(setting.value());
        GroupName.problem(setting.group())
                .ifPresent(
                        problem -> {
                            throw RequestRefused.invalid(problem);
                        });
        if (!value.matches() || TopicName.problem(setting.topic()).isPresent()) {
            throw RequestRefused.invalid(
                    "the "
                            + setting.name()
                            + " needs a topic, and a value like 'POP 0' or 'PULL 0'");
        }
        var mode = RequestMode.Mode.valueOf(value.group(1));
        int sharers = (int) Long.parseLong(value.group(2));
        set(new RequestMode(setting.topic(), setting.group(), mode, sharers), true, reply);
    }

    private void set(RequestMode mode, boolean isCopy, Reply reply) {
        String group = mode.consumerGroup();
        state.confirmations().requireReplicas();
        state.journal()
                .change(
                        () -> {
                            check(mode, isCopy, reply);
                            return List.of(ConsumeModes.entry(mode));
                        });
        if (mode.mode() == RequestMode.Mode.PULL) {
            List<PopQueue> queues =
                    popped.findOrAdd(group, mode.topic()).knownQueues().stream()
                            .filter(it -> it.mark() == TopicMark.ORIGINAL)
                            .toList();
            popped.shelver().withEmptyShelves(queues, () -> leases.handOver(queues));
        }
        popped.longPolls().wakeGroup(group, mode.topic());
        groups.rebalance(group);
        log.info(
                "consume mode set group={} topic={} mode={} popShareQueueNum={}",
                group,
                mode.topic(),
                mode.mode(),
                mode.popShareQueueNum());
    }

    private void check(RequestMode mode, boolean isCopy, Reply reply) {
        if (TopicName.isRetry(mode.topic())) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "retry topic '"
                            + mode.topic()
                            + "' has no mode: name the topic that the group consumes");
        }
        if (isCopy && (reply.rights().isSuperUser() || topics.find(mode.topic()).isEmpty())) {
            // Its topic comes later, and its group may have been forgotten as unused. Nobody is
            // charged for it.
            reply.rights().requireSuperUser();
            return;
        }
        if (topics.find(mode.topic()).isEmpty()) {
            throw new RequestRefused(
                    ResponseCode.TOPIC_NOT_EXIST,
                    "topic[" + mode.topic() + "] not exist: create it (mqadmin updateTopic)");
        }
        if (groups.configs().findOrCreate(mode.consumerGroup(), reply) == null) {
            throw GroupConfigs.missing(mode.consumerGroup());
        }
        if (!reply.rights().isSuperUser()) {
            groups.configs()
                    .charges()
                    .popping(mode.consumerGroup(), topics.find(mode.topic()).orElseThrow(), reply);
        }
    }
}
