package io.apogeemq.broker.flow;

import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.common.access.Action.UPDATE;

import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.GroupForbidden;
import io.apogeemq.remoting.protocol.group.UpdateGroupForbiddenRequestHeader;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses or resumes a group on a topic, or tells which it is: UPDATE_AND_GET_GROUP_FORBIDDEN (353).
 * As in RocketMQ, the topic need not exist, and the retry topic is a topic of its own.
 *
 * <p>Threads: the admin executor; a change is answered when it is confirmed.
 */
final class PauseProcessor implements RequestProcessor {
    static final String KIND = "pause";

    static final Permission PERMISSION =
            Permission.group("group", SUB, GET)
                    .except(
                            "to pause or resume",
                            request -> !request.fields().stringOr("readable", "").isEmpty(),
                            Permission.group("group", UPDATE));

    private static final Logger log = LoggerFactory.getLogger(PauseProcessor.class);

    private final GroupConfigs groups;
    private final Confirmations confirmations;
    private final boolean isMaster;

    PauseProcessor(GroupConfigs groups, Confirmations confirmations, boolean isMaster) {
        this.groups = groups;
        this.confirmations = confirmations;
        this.isMaster = isMaster;
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        var header = request.fields().as(UpdateGroupForbiddenRequestHeader.class);
        String group = header.group();
        String topic = header.topic();
        if (header.readable().isEmpty()) {
            reply.succeed(null, state(group, topic));
            return;
        }
        boolean isReadable = request.fields().booleanOr("readable", false);
        if (!isReadable && !header.readable().matches("(?i)false|0")) {
            throw RequestRefused.invalid("field 'readable' must be true or false");
        }
        if (!isMaster) {
            throw RequestRefused.unavailable(
                    "this broker is a slave: only its master pauses and resumes groups");
        }
        set(new Setting(KIND, topic, group, isReadable ? "" : "paused"), reply);
        Confirmations.answer(confirmations.confirm(), reply, state(group, topic));
    }

    Stream<Setting> settings() {
        List<Setting> pauses = new ArrayList<>();
        for (var ofGroup : new TreeMap<>(groups.forbidden()).entrySet()) {
            String group = ofGroup.getKey();
            for (String topic : ofGroup.getValue().keySet()) {
                if (groups.findOrNull(group) != null && groups.isReadForbidden(group, topic)) {
                    pauses.add(new Setting(KIND, topic, group, "paused"));
                }
            }
        }
        return pauses.stream();
    }

    void set(Setting pause, Reply reply) {
        boolean isReadable = pause.isDefault();
        String group = pause.group();
        String topic = pause.topic();
        Optional<String> problem = GroupName.problem(group).or(() -> TopicName.problem(topic));
        if (problem.isPresent()) {
            throw RequestRefused.invalid(problem.get());
        }
        confirmations.requireReplicas();
        if (!isReadable && !groups.isReadForbidden(group, topic)) {
            groups.chargePause(group, reply);
        }
        groups.forbidReading(group, topic, !isReadable);
        log.info("group {} group={} topic={}", isReadable ? "resumed" : "paused", group, topic);
    }

    private byte[] state(String group, String topic) {
        return WireJson.bytes(
                new GroupForbidden(group, topic, !groups.isReadForbidden(group, topic)));
    }
}
