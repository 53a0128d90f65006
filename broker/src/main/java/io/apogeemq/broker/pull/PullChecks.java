package io.apogeemq.broker.pull;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.filter.FilterTable;
import io.apogeemq.broker.flow.GroupPace;
import io.apogeemq.broker.group.AbsentMembers;
import io.apogeemq.broker.group.AskedSubscriptions;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.ReaderRules;
import io.apogeemq.broker.pull.PullRefused.Forbidder;
import io.apogeemq.broker.subscription.Sieves;
import io.apogeemq.broker.topic.LightTopics;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.Remarks;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import java.util.function.Supplier;

/**
 * Validates pulls. The order of the checks determines the error that a consumer sees: broker spec,
 * "Pull" section 1; the numbers in the code are its rows. Row 12, the pause, comes last, and also
 * applies to pulls that carry their subscription.
 *
 * <p>Threads: safe for any thread; does not block. Errors: {@link PullRefused}.
 */
public final class PullChecks {

    private final BrokerIdentity identity;
    private final Supplier<PullConfig> config;
    private final LiveConfig live;
    private final TopicConfigs topics;
    private final LightTopics light;
    private final GroupConfigs groups;
    private final ReaderRules readers;
    private final ConsumerGroups consumers;
    private final FilterTable filters;
    private final Sieves sieves;
    private final AskedSubscriptions asked;
    private final AbsentMembers absent;
    private final Progress progress;

    PullChecks(Core core, Sieves sieves, AskedSubscriptions asked, Supplier<PullConfig> config) {
        this.asked = asked;
        this.absent = core.groups().absent();
        this.progress = core.progress();
        this.sieves = sieves;
        this.identity = core.host().identity();
        this.config = config;
        this.live = core.host().live();
        this.topics = core.topics().configs();
        this.light = core.topics().light();
        this.groups = core.groups().configs();
        this.readers = core.offsets().readerRules();
        this.consumers = core.groups().consumers();
        this.filters = core.groups().filters();
    }

    void noteReader(PullMessageRequestHeader pull, Reply reply) {
        absent.heard(pull.consumerGroup(), reply.connection());
    }

    Pull admit(
            RemotingCommand request,
            PullMessageRequestHeader pull,
            GroupPace paceOrNull,
            Reply reply) {
        noteReader(pull, reply);
        boolean isLite = request.code() == RequestCode.LITE_PULL_MESSAGE;
        boolean isOfApachesTool =
                !request.mayBeOurs() && pull.consumerGroup().equals(GroupName.TOOLS_CONSUMER);
        return admit(pull, paceOrNull, reply, isLite, isOfApachesTool, false);
    }

    /**
     * Puts a pull that has waited to every check of a new one. It goes on from where it is, with the present limits and
     * filter: its group must not miss what only the old subscription did not want.
     *
     * @throws RequestRefused if its user has lost the right
     */
    Pull readmit(Pull waited, GroupPace paceOrNull) {
        PullMessageRequestHeader header = waited.header();
        waited.reply().rights().requireConsuming(header.consumerGroup(), header.topic());
        Pull pull =
                admit(
                        header,
                        paceOrNull,
                        waited.reply(),
                        waited.isLite(),
                        waited.isOfApachesTool(),
                        waited.hasWaited());
        long offset = waited.read().queueOffset();
        return offset == header.queueOffset() ? pull : pull.with(offset, pull.read().filter());
    }

    private Pull admit(
            PullMessageRequestHeader pull,
            GroupPace paceOrNull,
            Reply reply,
            boolean isLite,
            boolean isOfApachesTool,
            boolean hasWaited) {
        requireBrokerAllows(isLite); // 1, 2
        SubscriptionGroupConfig group = requireGroup(pull, reply); // 3, 4
        TopicConfig topic = requireTopic(pull.topic()); // 5, 6
        requireQueue(topic, pull.queueId(), reply.connection()); // 8
        EntryFilter filter = filter(pull, group, reply); // 9 to 17
        readers.chargePull(pull, topic, reply);
        ReadRequest read = readOf(pull, topic, filter);
        return new Pull(
                pull,
                paceOrNull == null ? read : paceOrNull.trim(read),
                topic.topicSysFlag(),
                group.groupSysFlag(),
                reply,
                isLite,
                isOfApachesTool,
                hasWaited);
    }

    /** The read of a pull, without the copies of what its group has consumed. Hot. */
    ReadRequest withoutRepeats(Pull pull) {
        ReadRequest read = pull.read();
        EntryFilter filter =
                progress.withoutRepeats(
                        pull.header().consumerGroup(), read.topic(), read.queueId(), read.filter());
        return (filter == read.filter() ? pull : pull.with(read.queueOffset(), filter)).visible();
    }

    private ReadRequest readOf(
            PullMessageRequestHeader pull, TopicConfig topic, EntryFilter filter) {
        PullConfig limits = config();
        // Whole batches cost no work for each message, so only their bytes are limited.
        boolean takesBatches =
                PullSysFlag.takesBatches(pull.sysFlag(), topic.layout())
                        && !filter.readsProperties();
        int maxMessages = takesBatches ? Integer.MAX_VALUE : limits.maxMessages();
        return new ReadRequest(
                pull.topic(),
                pull.queueId(),
                pull.queueOffset(),
                Math.max(1, Math.min(pull.maxMsgNums(), maxMessages)),
                Math.max(1, Math.min(pull.maxMsgBytes(), limits.maxBytes())),
                filter,
                takesBatches);
    }

    /**
     * The checks that pops share with pulls.
     *
     * @param queueId negative: any
     * @throws RequestRefused in place of {@link PullRefused}
     */
    public TopicConfig admitPop(String group, String topicName, int queueId, Reply reply) {
        try {
            requireBrokerAllows(false);
            TopicConfig topic = requireTopic(topicName);
            if (queueId >= 0) {
                requireQueue(topic, queueId, reply.connection());
            }
            requireGroup(group, reply);
            groups.charges().popping(group, topic, reply);
            return topic;
        } catch (PullRefused e) {
            throw new RequestRefused(e.responseCode(), e.getMessage());
        }
    }

    public Sieves sieves() {
        return sieves;
    }

    /** The settings of now. */
    public PullConfig config() {
        return config.get();
    }

    /** Hot: one lookup, in a map that is usually empty. */
    boolean isPaused(PullMessageRequestHeader pull) {
        return isPaused(pull.consumerGroup(), pull.topic());
    }

    /** A light queue is paused with its parent. */
    public boolean isPaused(String group, String topic) {
        return groups.isReadForbidden(group, light.parentOf(topic));
    }

    static PullRefused paused(PullMessageRequestHeader pull) {
        return new PullRefused(
                ResponseCode.NO_PERMISSION,
                Forbidder.SUBSCRIPTION,
                "the consumer group["
                        + pull.consumerGroup()
                        + "] is forbidden for topic["
                        + pull.topic()
                        + "]: "
                        + Remarks.PAUSED);
    }

    private EntryFilter filter(
            PullMessageRequestHeader pull, SubscriptionGroupConfig group, Reply reply) {
        return PullSysFlag.has(pull.sysFlag(), PullSysFlag.SUBSCRIPTION)
                ? filters.filter(pull.expressionType(), pull.subscription()) // 9, 17
                : filterOfHeartbeats(pull, group, reply); // 10 to 17
    }

    private void requireBrokerAllows(boolean isLite) {
        if (!QueuePermission.isReadable(live.brokerPermission())) {
            throw new PullRefused(
                    ResponseCode.NO_PERMISSION,
                    Forbidder.BROKER,
                    "the broker["
                            + identity.address()
                            + "] pulling message is forbidden: brokerPermission has no read bit");
        }
        if (isLite && !config().litePull()) {
            throw new PullRefused(
                    ResponseCode.NO_PERMISSION,
                    Forbidder.BROKER,
                    "the broker["
                            + identity.address()
                            + "] for lite pull consumer is forbidden: litePullMessageEnable=false");
        }
    }

    private SubscriptionGroupConfig requireGroup(PullMessageRequestHeader pull, Reply reply) {
        String name = pull.consumerGroup();
        return requireEnabled(name, readers.groupOrNull(name, pull.topic(), reply));
    }

    private SubscriptionGroupConfig requireGroup(String name, Reply reply) {
        return requireEnabled(name, groups.findOrCreate(name, reply));
    }

    private static SubscriptionGroupConfig requireEnabled(
            String name, SubscriptionGroupConfig group) {
        if (group == null) {
            throw new PullRefused(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "subscription group ["
                            + name
                            + "] does not exist, create it (mqadmin updateSubGroup)");
        }
        if (!group.consumeEnable()) {
            throw new PullRefused(
                    ResponseCode.NO_PERMISSION,
                    Forbidder.GROUP,
                    "subscription group no permission, " + name + " has consumeEnable=false");
        }
        return group;
    }

    private TopicConfig requireTopic(String name) {
        TopicConfig topic = light.find(name).orElse(null);
        if (topic == null) {
            throw new PullRefused(
                    ResponseCode.TOPIC_NOT_EXIST,
                    "topic[" + name + "] not exist, apply first please! ");
        }
        if (!topic.isReadable()) {
            throw new PullRefused(
                    ResponseCode.NO_PERMISSION,
                    Forbidder.TOPIC,
                    "the topic["
                            + name
                            + "] pulling message is forbidden: "
                            + topics.explainPermission(topic));
        }
        return topic;
    }

    private static void requireQueue(TopicConfig topic, int queueId, Connection connection) {
        if (queueId < 0 || queueId >= topic.readQueueNums()) {
            throw new PullRefused(
                    ResponseCode.INVALID_PARAMETER,
                    "queueId["
                            + queueId
                            + "] is illegal, topic:["
                            + topic.topicName()
                            + "] topicConfig.readQueueNums:["
                            + topic.readQueueNums()
                            + "] consumer:["
                            + connection.remoteText()
                            + "]");
        }
    }

    private EntryFilter filterOfHeartbeats(
            PullMessageRequestHeader pull, SubscriptionGroupConfig settings, Reply reply) {
        ConsumerGroup group = consumers.find(pull.consumerGroup());
        if (!group.hasMembers()) {
            return askedOrRefuse(
                    pull,
                    reply,
                    ResponseCode.SUBSCRIPTION_NOT_EXIST,
                    "the consumer's group info not exist");
        }
        if (group.isBroadcasting() && !settings.consumeBroadcastEnable()) {
            throw new PullRefused(
                    ResponseCode.NO_PERMISSION,
                    Forbidder.BROADCASTING,
                    "the consumer group["
                            + pull.consumerGroup()
                            + "] can not consume by broadcast way");
        }
        SubscriptionData own = group.subscriptionOrNull(reply.connection(), pull.topic());
        SubscriptionData subscription =
                sieves.isDisputed(pull) ? own : group.subscriptionOrNull(pull.topic());
        if (subscription == null) {
            return askedOrRefuse(
                    pull,
                    reply,
                    ResponseCode.SUBSCRIPTION_NOT_EXIST,
                    "the consumer's subscription not exist");
        }
        if (subscription.subVersion() < pull.subVersion()) {
            return askedOrRefuse(
                    pull,
                    reply,
                    ResponseCode.SUBSCRIPTION_NOT_LATEST,
                    "the consumer's subscription not latest");
        }
        return filters.filter(
                own != null && own.subVersion() >= pull.subVersion() ? own : subscription);
    }

    /** While members differ, only a heartbeat tells what the others must not miss. */
    private EntryFilter askedOrRefuse(
            PullMessageRequestHeader pull, Reply reply, int code, String remark) {
        SubscriptionData found = sieves.isDisputed(pull) ? null : asked.findOrAsk(pull, reply);
        if (found == null) {
            throw new PullRefused(code, remark);
        }
        return filters.filter(found);
    }
}
