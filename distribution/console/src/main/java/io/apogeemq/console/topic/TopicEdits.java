package io.apogeemq.console.topic;

import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.topic.Placement;
import io.apogeemq.admin.operations.topic.TopicEdit;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicAttributes;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Range;
import io.apogeemq.console.change.Attributes;
import io.apogeemq.console.change.Changes;
import io.apogeemq.console.change.Outcome;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Changes the queues, the permission, the quota and the attributes of a topic. */
public final class TopicEdits {
    /** What to change on each broker of a topic. What is absent stays as it is. */
    public record Edit(
            String topic,
            @Range(min = 1, max = 65_536) OptionalInt readQueueNums,
            @Range(min = 1, max = 65_536) OptionalInt writeQueueNums,
            Optional<Boolean> readable,
            Optional<Boolean> writable,
            @Doc("How long messages are kept, such as 2d, or default") String retention,
            Attributes attributes,
            @Doc("Go on although consumers lose sight of queues") boolean hideQueues,
            @Doc("Go on although unconsumed messages are hidden or expire") boolean dropUnconsumed,
            @Doc("Go on although a broker is missing") boolean partial) {

        private TopicConfig applyTo(TopicConfig config) {
            int perm =
                    with(
                            with(config.perm(), QueuePermission.READ, readable),
                            QueuePermission.WRITE,
                            writable);
            return config.withQueueNums(
                            readQueueNums.orElse(config.readQueueNums()),
                            writeQueueNums.orElse(config.writeQueueNums()))
                    .withPerm(perm);
        }

        private static int with(int perm, int bit, Optional<Boolean> isSet) {
            return isSet.map(it -> it ? perm | bit : perm & ~bit).orElse(perm);
        }

        private boolean hidesQueuesOf(TopicConfig before) {
            TopicConfig after = applyTo(before);
            return after.readQueueNums() < before.readQueueNums()
                    || after.writeQueueNums()
                            > Math.max(before.writeQueueNums(), after.readQueueNums());
        }
    }

    private final AdminClient admin;
    private final Roster roster;

    public TopicEdits(Site site, AdminClient admin, Roster roster) {
        this.admin = admin;
        this.roster = roster;
        site.action("/topics/{topic}/settings", Edit.class, Outcome.class, this::edit)
                .form((edit, done) -> done.at(Link.topic(edit.topic()).slash("settings"), "saved"))
                .api("Change some settings of a topic, and keep the others");
    }

    private Outcome edit(Call call, Edit edit) {
        String topic = edit.topic();
        Map<String, String> attributes = edit.attributes().changes(call.ui());
        if (!edit.retention().isBlank()) {
            String time = edit.retention().strip();
            attributes.put(TopicAttributes.RETENTION.name(), time.equals("default") ? "" : time);
        }
        boolean setsReserveTime =
                !attributes.getOrDefault(TopicConfig.ATTRIBUTE_RESERVE_TIME, "").isEmpty();
        roster.recount(edit.partial());
        Lineup masters = roster.of(topic).masters();
        var present = masters.ask(it -> TopicEdit.present(admin, it.address(), topic));
        if (!edit.hideQueues()
                && !edit.dropUnconsumed()
                && present.values().stream().anyMatch(edit::hidesQueuesOf)) {
            throw new HttpError(409, call.ui().t("topic.edit.hides"));
        }
        Optional<String> spread =
                Placement.problemOfSpread(present.values(), it -> it.withAttributes(attributes));
        if (spread.isPresent()) {
            throw new HttpError(409, call.ui().t("topic.edit.spread", present.values().size()));
        }
        boolean mayLose =
                edit.readQueueNums().isPresent()
                        || edit.writeQueueNums().isPresent()
                        || !attributes.isEmpty();
        if (mayLose && !edit.dropUnconsumed()) {
            for (BrokerNode master : masters.brokers()) {
                TopicEdit.requireHarmless(
                        admin, master.address(), topic, edit::applyTo, attributes);
            }
        }
        return Changes.make(
                call,
                masters.change(IfMissing.REFUSE.unless(edit.partial())),
                address -> {
                    TopicConfig before =
                            TopicEdit.apply(
                                    admin,
                                    address,
                                    topic,
                                    edit::applyTo,
                                    attributes,
                                    edit.dropUnconsumed());
                    String warning =
                            before.order() && edit.writeQueueNums().isPresent()
                                    ? updateOrder(
                                            call, address, topic, edit.writeQueueNums().getAsInt())
                                    : "";
                    return warning.isEmpty() && setsReserveTime
                            ? call.ui().t("topic.edit.reserveTime")
                            : warning;
                });
    }

    /**
     * Producers of an ordered topic take its queues from the NameServers' list. A broker that is left
     * out there stays out. Returns a warning, usually empty: the topic has been changed by now.
     */
    private String updateOrder(Call call, String address, String topic, int queues) {
        try {
            String order = ";" + admin.topics().orderOf(topic);
            admin.cluster()
                    .brokerAt(address)
                    .map(BrokerNode::brokerName)
                    .filter(name -> order.contains(";" + name + ":"))
                    .ifPresent(name -> admin.topics().mergeOrder(topic, Map.of(name, queues)));
            return "";
        } catch (MqException e) {
            return call.ui().t("topic.edit.order", e.getMessage());
        }
    }
}
