package io.apogeemq.client.admin;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.admin.AcknowledgeLossHeader;
import io.apogeemq.remoting.protocol.admin.ArchiveChangeHeader;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import io.apogeemq.remoting.protocol.admin.BrokerStatsData;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.admin.GetBrokerConfigResponseHeader;
import io.apogeemq.remoting.protocol.admin.GetConsumerRunningInfoRequestHeader;
import io.apogeemq.remoting.protocol.admin.PropertiesText;
import io.apogeemq.remoting.protocol.admin.RemoveSettingRequestHeader;
import io.apogeemq.remoting.protocol.admin.SettingRows;
import io.apogeemq.remoting.protocol.admin.VerifyStoreRequestHeader;
import io.apogeemq.remoting.protocol.admin.VerifyStoreStatus;
import io.apogeemq.remoting.protocol.admin.ViewBrokerStatsDataRequestHeader;
import io.apogeemq.remoting.protocol.group.ConnectedProducer;
import io.apogeemq.remoting.protocol.group.ProducerTable;
import io.apogeemq.remoting.protocol.guard.OnlyVisible;
import io.apogeemq.remoting.protocol.inspect.FreeDiskOrder;
import io.apogeemq.remoting.protocol.inspect.FreeDiskPlan;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.namesrv.KvTable;
import io.apogeemq.remoting.protocol.replica.BrokerEpochs;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Lists and manages the brokers of a cluster.
 *
 * <p>Threads: safe for any thread; each operation waits for its response.
 */
public final class Cluster {
    /** A listing of a million objects takes a thousand requests. */
    private static final Duration ARCHIVE_TIMEOUT = Duration.ofMinutes(5);

    private final AdminCalls calls;

    Cluster(AdminCalls calls) {
        this.calls = calls;
    }

    /** All clusters and brokers known to one NameServer. */
    public ClusterInfo info() {
        return calls.askNameServers(
                        "the list of brokers",
                        RequestCode.GET_BROKER_CLUSTER_INFO,
                        CommandHeader.EMPTY)
                .as(ClusterInfo::fromJson);
    }

    /** All brokers, sorted by cluster, name and id. */
    public List<BrokerNode> brokers() {
        ClusterInfo info = info();
        List<BrokerNode> all = new ArrayList<>();
        for (String cluster : new TreeSet<>(info.clusterAddrTable().keySet())) {
            all.addAll(members(info, cluster));
        }
        return List.copyOf(all);
    }

    /**
     * All brokers of a cluster, sorted by name and id.
     *
     * @throws NotFoundException if the cluster doesn't exist; the text lists existing ones
     */
    public List<BrokerNode> brokers(String clusterName) {
        ClusterInfo info = info();
        if (!info.clusterAddrTable().containsKey(clusterName)) {
            throw new NotFoundException(
                    "cluster '"
                            + clusterName
                            + "' is not known to the NameServers '"
                            + calls.nameServers()
                            + "'; they know "
                            + listed(info.clusterAddrTable().keySet()));
        }
        return members(info, clusterName);
    }

    /**
     * The masters of a cluster.
     *
     * @throws NotFoundException if the cluster doesn't exist or has no master
     */
    public List<BrokerNode> masters(String clusterName) {
        List<BrokerNode> masters =
                brokers(clusterName).stream().filter(BrokerNode::isMaster).toList();
        if (masters.isEmpty()) {
            throw new NotFoundException(
                    "cluster '" + clusterName + "' has no registered master; start one (mqbroker)");
        }
        return masters;
    }

    /** The masters of all clusters. */
    public List<BrokerNode> masters() {
        return brokers().stream().filter(BrokerNode::isMaster).toList();
    }

    /**
     * The master of a broker name.
     *
     * @throws NotFoundException if it has none now
     */
    public BrokerNode master(String brokerName) {
        List<BrokerNode> masters = masters();
        return masters.stream()
                .filter(master -> master.brokerName().equals(brokerName))
                .findAny()
                .orElseThrow(
                        () ->
                                new NotFoundException(
                                        "broker '"
                                                + brokerName
                                                + "' is down, or has no master; the NameServers"
                                                + " know masters of "
                                                + listed(
                                                        masters.stream()
                                                                .map(BrokerNode::brokerName)
                                                                .toList())));
    }

    /** The broker registered with this address, if any. */
    public Optional<BrokerNode> brokerAt(String address) {
        return brokers().stream().filter(broker -> broker.address().equals(address)).findFirst();
    }

    /** The runtime status of a broker, sorted by key. */
    public SortedMap<String, String> brokerStatus(String brokerAddress) {
        return status(brokerAddress, CommandHeader.EMPTY);
    }

    /** The same, but a user without Get on the cluster gets a part that {@link OnlyVisible} marks, and no refusal. */
    public SortedMap<String, String> visibleStatus(String brokerAddress) {
        return status(brokerAddress, OnlyVisible.HEADER);
    }

    private SortedMap<String, String> status(String address, CommandHeader header) {
        Answer answer =
                calls.ask(
                        "the status of broker '" + address + "'",
                        address,
                        RequestCode.GET_BROKER_RUNTIME_INFO,
                        header);
        return new TreeMap<>(answer.as(KvTable.class).table());
    }

    /** The slaves of a master, or the master of a slave. */
    public HaStatus haStatus(String brokerAddress) {
        return ask("replication state", brokerAddress, RequestCode.GET_BROKER_HA_STATUS)
                .as(HaStatus::fromJson);
    }

    /** Which master has written which part of a broker's log; only with a controller. */
    public BrokerEpochs epochs(String brokerAddress) {
        return ask("epochs", brokerAddress, RequestCode.GET_BROKER_EPOCH_CACHE)
                .as(BrokerEpochs.class);
    }

    /** What a broker has stored. */
    public BrokerContents contents(String brokerAddress) {
        return new BrokerContents(calls, brokerAddress);
    }

    /** The effective settings of a broker. */
    public SortedMap<String, String> brokerConfig(String brokerAddress) {
        return config(brokerAddress, CommandHeader.EMPTY);
    }

    /** The same, but a user without Get on the cluster gets the few that concern topics and groups, as in {@link #visibleStatus}. */
    public SortedMap<String, String> visibleConfig(String brokerAddress) {
        return config(brokerAddress, OnlyVisible.HEADER);
    }

    private SortedMap<String, String> config(String brokerAddress, CommandHeader header) {
        Answer answer =
                calls.ask(
                        "the request for the settings of broker '" + brokerAddress + "'",
                        brokerAddress,
                        RequestCode.GET_BROKER_CONFIG,
                        header);
        SortedMap<String, String> settings = new TreeMap<>(PropertiesText.read(answer.body()));
        String exact = answer.fields().as(GetBrokerConfigResponseHeader.class).exact();
        settings.putAll(PropertiesText.read(exact.getBytes(StandardCharsets.UTF_8)));
        return Collections.unmodifiableSortedMap(settings);
    }

    /**
     * The settings that the replica set of a broker has stored. Empty if it stores no changes: each member of a set
     * without nodes or of a standby has only its own file.
     */
    public Optional<Map<String, String>> storedSettings(String brokerAddress) {
        return SettingRows.stored(brokerStatus(brokerAddress));
    }

    /**
     * Removes one of the {@link #storedSettings}, so that each member uses the value of its node.
     *
     * @param dropUnconsumed whether the retention may become shorter
     */
    public void removeStoredSetting(String masterAddress, String key, boolean dropUnconsumed) {
        calls.ask(
                "the removal of a setting of broker '" + masterAddress + "'",
                masterAddress,
                RequestCode.REMOVE_SETTING,
                new RemoveSettingRequestHeader(key, dropUnconsumed));
    }

    /**
     * Changes settings of a running broker.
     *
     * @return a note for the operator; usually empty
     */
    public String updateBrokerConfig(String brokerAddress, Map<String, String> changes) {
        return updateBrokerConfig(brokerAddress, changes, false);
    }

    /** @param dropUnconsumed whether a lower {@code fileReservedTime} may drop messages that a group has yet to consume */
    public String updateBrokerConfig(
            String brokerAddress, Map<String, String> changes, boolean dropUnconsumed) {
        return calls.ask(
                        "the change of settings of broker '" + brokerAddress + "'",
                        brokerAddress,
                        RequestCode.UPDATE_BROKER_CONFIG,
                        dropUnconsumed
                                ? out -> out.put("dropUnconsumed", "true")
                                : CommandHeader.EMPTY,
                        PropertiesText.write(changes))
                .remark();
    }

    /**
     * One statistic of a broker, such as TOPIC_PUT_NUMS of a topic; empty if nothing was counted.
     */
    public Optional<BrokerStatsData> stats(String brokerAddress, String name, String key) {
        return calls.find(
                        "statistic " + name + " of '" + key + "'",
                        brokerAddress,
                        RequestCode.VIEW_BROKER_STATS_DATA,
                        new ViewBrokerStatsDataRequestHeader(name, key))
                .map(answer -> answer.as(BrokerStatsData.class));
    }

    /**
     * Makes a broker delete expired log files now, regardless of the configured hour. Doesn't wait
     * for completion.
     */
    public void deleteExpiredLog(String brokerAddress) {
        calls.ask(
                "deletion of expired log files of broker '" + brokerAddress + "'",
                brokerAddress,
                RequestCode.DELETE_EXPIRED_COMMITLOG);
    }

    /** What {@link #freeDisk} would do. An order without names lists all who hold log files. */
    public FreeDiskPlan previewFreeDisk(String masterAddress, FreeDiskOrder order) {
        return freeDisk(masterAddress, RequestCode.PREVIEW_FREE_DISK, order);
    }

    /** Gives up unread messages for good. Doesn't wait until their files are deleted. */
    public FreeDiskPlan freeDisk(String masterAddress, FreeDiskOrder order) {
        return freeDisk(masterAddress, RequestCode.FREE_DISK, order);
    }

    private FreeDiskPlan freeDisk(String address, int code, FreeDiskOrder order) {
        String what = "the request for the holders of the log of broker '" + address + "'";
        return calls.ask(what, address, code, order.toJson()).as(FreeDiskPlan.class);
    }

    /** Makes a broker delete queue files without messages. Doesn't wait for completion. */
    public void cleanExpiredQueues(String brokerAddress) {
        calls.ask(
                "deletion of queue files without messages of broker '" + brokerAddress + "'",
                brokerAddress,
                RequestCode.CLEAN_EXPIRED_CONSUMEQUEUE);
    }

    /**
     * Makes a broker delete the queues of topics that no longer exist.
     *
     * @return a warning for the operator, such as that a slave leaves this to its master; usually empty
     */
    public String cleanUnusedTopics(String brokerAddress) {
        return calls.ask(
                        "deletion of queues without a topic of broker '" + brokerAddress + "'",
                        brokerAddress,
                        RequestCode.CLEAN_UNUSED_TOPIC)
                .remark();
    }

    /** The producers that are connected to a broker, by group. */
    public SortedMap<String, List<ConnectedProducer>> producers(String brokerAddress) {
        return new TreeMap<>(
                ask("producers", brokerAddress, RequestCode.GET_ALL_PRODUCER_INFO)
                        .as(ProducerTable.class)
                        .data());
    }

    /**
     * The state of a consumer that is connected to this broker.
     *
     * @param withStacks whether to include the stacks of its threads
     */
    public ConsumerRunningInfo consumerState(
            String brokerAddress, String group, String clientId, boolean withStacks) {
        return calls.ask(
                        "the state of client '" + clientId + "'",
                        brokerAddress,
                        RequestCode.GET_CONSUMER_RUNNING_INFO,
                        new GetConsumerRunningInfoRequestHeader(group, clientId, withStacks))
                .as(ConsumerRunningInfo.class);
    }

    /**
     * Starts a verification of a broker's store, replacing a running one. Doesn't wait for
     * completion.
     *
     * @return the status, with the number of the new verification
     */
    public VerifyStoreStatus startStoreVerify(String brokerAddress, long bytesPerSecond) {
        return storeVerify(
                brokerAddress,
                new VerifyStoreRequestHeader(VerifyStoreRequestHeader.START, bytesPerSecond));
    }

    /** The status of the latest verification of a broker's store. */
    public VerifyStoreStatus storeVerifyStatus(String brokerAddress) {
        return storeVerify(
                brokerAddress,
                new VerifyStoreRequestHeader(VerifyStoreRequestHeader.STATUS, Long.MAX_VALUE / 2));
    }

    /** Stops a running verification of a broker's store. */
    public VerifyStoreStatus stopStoreVerify(String brokerAddress) {
        return storeVerify(
                brokerAddress,
                new VerifyStoreRequestHeader(VerifyStoreRequestHeader.STOP, Long.MAX_VALUE / 2));
    }

    /**
     * Ends a broker's report of lost messages. It deletes nothing.
     *
     * @param upTo the row {@code apogee.lastLoss} of its status; later losses are still reported
     */
    public void acknowledgeLoss(String brokerAddress, long upTo) {
        calls.ask(
                "the acknowledgement of the losses of broker '" + brokerAddress + "'",
                brokerAddress,
                RequestCode.ACKNOWLEDGE_LOSS,
                new AcknowledgeLossHeader(upTo));
    }

    /** What a master has archived. It lists the archive for this. */
    public ArchiveStatus archiveStatus(String brokerAddress) {
        return calls.withTimeout(ARCHIVE_TIMEOUT)
                .ask(
                        "the archive of broker '" + brokerAddress + "'",
                        brokerAddress,
                        RequestCode.GET_ARCHIVE_STATUS)
                .as(ArchiveStatus.class);
    }

    /** Adopts, removes or forgets objects of a master's archive, or releases a restored store. */
    public void changeArchive(String brokerAddress, ArchiveChangeHeader change) {
        askArchive(brokerAddress, change);
    }

    /** Gives up the lost objects of a folder. Returns false if the master tells that there were none. */
    public boolean forgetArchived(String brokerAddress, String folder) {
        byte[] answer =
                askArchive(
                        brokerAddress, new ArchiveChangeHeader(ArchiveChangeHeader.FORGET, folder));
        return !new String(answer, StandardCharsets.UTF_8).equals(ArchiveChangeHeader.UNCHANGED);
    }

    private byte[] askArchive(String brokerAddress, ArchiveChangeHeader change) {
        return calls.withTimeout(ARCHIVE_TIMEOUT)
                .ask(
                        "the change of the archive of broker '" + brokerAddress + "'",
                        brokerAddress,
                        RequestCode.CHANGE_ARCHIVE,
                        change)
                .body();
    }

    private VerifyStoreStatus storeVerify(String brokerAddress, VerifyStoreRequestHeader header) {
        return calls.ask(
                        "the verification of the store of broker '" + brokerAddress + "'",
                        brokerAddress,
                        RequestCode.VERIFY_STORE,
                        header)
                .as(VerifyStoreStatus.class);
    }

    private Answer ask(String subject, String address, int code) {
        return calls.ask("the " + subject + " of broker '" + address + "'", address, code);
    }

    static List<BrokerNode> members(ClusterInfo info, String clusterName) {
        List<BrokerNode> members = new ArrayList<>();
        for (String brokerName : new TreeSet<>(info.clusterAddrTable().get(clusterName))) {
            BrokerData group = info.brokerAddrTable().get(brokerName);
            if (group != null) { // null if the broker left in the meantime
                for (Map.Entry<Long, String> member : group.brokerAddrs().entrySet()) {
                    members.add(
                            new BrokerNode(
                                    clusterName, brokerName, member.getKey(), member.getValue()));
                }
            }
        }
        return List.copyOf(members);
    }

    private static String listed(Iterable<String> names) {
        TreeSet<String> sorted = new TreeSet<>();
        names.forEach(sorted::add);
        return sorted.isEmpty()
                ? "none yet: start a broker"
                : "'" + String.join("', '", sorted) + "'";
    }
}
