package io.apogeemq.console.topic;

import io.apogeemq.admin.cluster.contents.SystemTopics;
import io.apogeemq.admin.operations.Change;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.topic.Placement;
import io.apogeemq.admin.operations.topic.TopicDeletion;
import io.apogeemq.admin.operations.topic.TopicDeletionPlan;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.common.topic.TopicType;
import io.apogeemq.console.api.Default;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Range;
import io.apogeemq.console.api.Required;
import io.apogeemq.console.change.Attributes;
import io.apogeemq.console.change.Changes;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and deletes topics. */
public final class TopicChanges {
    private static final Logger log = LoggerFactory.getLogger(TopicChanges.class);

    /** How many replica sets get a new topic. */
    public enum ReplicaSets {
        AUTO,
        ONE,
        ALL
    }

    /** A topic to create in a cluster. */
    public record Creation(
            @Required String topic,
            @Doc("On each replica set; default: 8, or fewer on more than three sets")
                    @Range(min = 1, max = 65_536)
                    OptionalInt queues,
            Optional<TopicType> messageType,
            @Doc("Needed if there are several") String cluster,
            Attributes attributes,
            @Doc("auto: one for a FIFO, lite or de-duplicating topic, else all") @Default("auto")
                    ReplicaSets replicaSets,
            @Doc("Go on although a broker is missing") boolean partial)
            implements Site.Creating {
        @Override
        public String name() {
            return topic;
        }

        public Creation {
            Optional<String> problem = TopicName.problem(topic);
            if (problem.isPresent()) {
                throw new IllegalArgumentException(problem.get());
            }
        }
    }

    /** A topic to delete with its messages. */
    public record Deletion(
            String topic,
            @Doc("The name again") @Required String confirm,
            @Doc("Go on although a broker is missing") boolean partial) {}

    /** The addresses of the brokers that have made a change. */
    public record Changed(
            String topic,
            List<String> brokers,
            @Doc("Why others were left out") List<String> problems) {}

    /** What a deletion would lose now. */
    public record Loss(
            TopicDeletionPlan plan,
            @Doc("Why brokers are missing from the counts") List<String> problems) {}

    private final AdminClient admin;
    private final Roster roster;
    private final Cached<TopicDirectory> directory;

    public TopicChanges(
            Site site, AdminClient admin, Roster roster, Cached<TopicDirectory> directory) {
        this.admin = admin;
        this.roster = roster;
        this.directory = directory;
        site.action("/topics", Creation.class, Changed.class, this::create)
                .form(
                        (wanted, done) ->
                                Link.topic(done.topic())
                                        .done(
                                                done.problems().isEmpty()
                                                        ? "topic.created"
                                                        : "topic.createdPartly"))
                .api("Create a topic");
        site.view("/topics/{topic}/deletion", TopicPages.Name.class, Loss.class, this::loss)
                .page("topic/deletion.jte");
        site.action("/topics/{topic}/delete", Deletion.class, Changed.class, this::delete)
                .form(
                        (wanted, done) ->
                                Link.to("topics")
                                        .done(
                                                done.problems().isEmpty()
                                                        ? "topic.deleted"
                                                        : "topic.deletedPartly"))
                .api("Delete a topic, with its messages and the offsets of its groups");
    }

    private Changed create(Call call, Creation wanted) {
        roster.recount(wanted.partial());
        // Brokers would change the existing topic, and fewer queues would hide messages.
        if (admin.topics().findRoute(wanted.topic()).isPresent()) {
            throw new HttpError(409, call.ui().t("topic.exists", wanted.topic()));
        }
        Map<String, String> attributes = wanted.attributes().changes(call.ui());
        attributes.values().removeIf(String::isEmpty);
        wanted.messageType()
                .ifPresent(it -> attributes.put(TopicConfig.ATTRIBUTE_MESSAGE_TYPE, it.name()));
        TopicConfig typed =
                TopicConfig.of(wanted.topic(), 1, 1, QueuePermission.READ_WRITE)
                        .withAttributes(attributes);
        // A missing set may have the topic already.
        Lineup all = roster.all().masters().wholeUnless(wanted.partial());
        if (!wanted.cluster().isEmpty()) {
            admin.cluster().masters(wanted.cluster()); // an unknown one is not found
        }
        Lineup masters = Changes.inCluster(call, all, wanted.cluster());
        if (wanted.replicaSets() == ReplicaSets.ONE
                || (wanted.replicaSets() == ReplicaSets.AUTO && Placement.needsOneSet(typed))) {
            BrokerNode chosen =
                    Placement.chooseOne(admin, wanted.topic(), masters.brokers())
                            .orElseThrow(() -> new HttpError(503, call.ui().t("topic.noOpenSet")));
            masters = masters.where(chosen::equals);
        }
        int queues = wanted.queues().orElse(Placement.queuesOnEach(masters.brokers().size()));
        TopicConfig config = typed.withQueueNums(queues, queues);
        Change change = masters.change(IfMissing.REFUSE.unless(wanted.partial()));
        change.each(address -> admin.topics().update(address, config));
        Changes.requireAll(call, change);
        int brokers = change.addresses().size();
        var created =
                new Topic(
                        wanted.topic(),
                        Topic.Kind.APPLICATION,
                        attributes.getOrDefault(TopicConfig.ATTRIBUTE_MESSAGE_TYPE, ""),
                        brokers,
                        brokers * queues,
                        brokers * queues,
                        OptionalLong.of(0),
                        OptionalDouble.of(0),
                        OptionalLong.of(0),
                        OptionalDouble.of(0));
        directory.amend(it -> it.with(created));
        return new Changed(wanted.topic(), change.addresses(), all.missing());
    }

    private Loss loss(Call call, TopicPages.Name name) {
        Lineup masters = roster.of(name.topic()).masters();
        return new Loss(
                TopicDeletionPlan.of(admin, masters.addresses(), name.topic()), masters.missing());
    }

    private Changed delete(Call call, Deletion wanted) {
        String topic = wanted.topic();
        if (!wanted.confirm().equals(topic)) {
            throw new HttpError(400, call.ui().t("frame.typeName", topic));
        }
        var ownTopics = new SystemTopics(admin.cluster().brokers());
        if (TopicDirectory.kind(topic, ownTopics) == Topic.Kind.SYSTEM) {
            throw new HttpError(400, call.ui().t("topic.isSystem", topic));
        }
        roster.recount(wanted.partial());
        List<BrokerData> brokers = admin.topics().route(topic).brokerDatas();
        for (BrokerData broker : brokers) {
            if (broker.masterAddress().isEmpty()) {
                throw new HttpError(503, call.ui().t("topic.needsMaster", broker.brokerName()));
            }
        }

        List<String> problems = roster.of(topic).wholeUnless(wanted.partial()).missing();
        List<String> addresses = new ArrayList<>();
        for (String cluster : brokers.stream().map(BrokerData::cluster).distinct().toList()) {
            var change = new Change(admin.cluster().masters(cluster), Map.of(), IfMissing.REFUSE);
            TopicDeletion.delete(admin, change, topic, cluster, () -> {}, log::warn);
            addresses.addAll(change.addresses());
        }
        directory.amend(all -> all.without(topic));
        return new Changed(topic, addresses, problems);
    }
}
