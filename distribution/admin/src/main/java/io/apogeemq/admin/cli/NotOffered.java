package io.apogeemq.admin.cli;

import java.util.List;
import java.util.Optional;

/**
 * The commands and options of RocketMQ's mqadmin that ours lacks, each with the reason and what to use
 * instead.
 *
 * <p>Threads: immutable.
 */
final class NotOffered {
    private static final String NO_LIGHT_QUEUES =
            "light queues are read with the client libraries only";

    /** Commands with one reason; the names are separated by blanks. */
    record Reason(String commands, String text) {
        List<String> names() {
            return List.of(commands.split(" "));
        }
    }

    static final List<Reason> COMMANDS =
            List.of(
                    new Reason(
                            "updateAclConfig deleteAclConfig deleteAccessConfig getAclConfig getAccessConfigSubCommand clusterAclConfigVersion updateGlobalWhiteAddr",
                            "edit plain_acl.yml, which brokers reload, or use 'mqadmin createUser' and 'mqadmin createAcl'"),
                    new Reason(
                            "exportPopRecord",
                            "leases of popped messages are kept in the log, so there is nothing to move; 'mqadmin explainConsumer' shows what a group waits for"),
                    new Reason(
                            "updateStaticTopic remappingStaticTopic",
                            "there are no static topics; use 'mqadmin topicExpand' and 'mqadmin topicMove'"),
                    new Reason(
                            "getBrokerLiteInfo getParentTopicInfo getLiteTopicInfo getLiteClientInfo getLiteGroupInfo triggerLiteDispatch",
                            "use 'mqadmin liteTopicList' and 'mqadmin liteTopicStatus'"),
                    new Reason(
                            "addBroker removeBroker",
                            "there is no broker container; start each broker with 'mqbroker', and empty one with 'mqadmin brokerDrain'"),
                    new Reason(
                            "resetMasterFlushOffset",
                            "slaves keep no such offset; 'mqadmin haStatus' shows how far they are"),
                    new Reason(
                            "exportMetadataInRocksDB rocksDBConfigToJson",
                            "topics and groups are not kept in RocksDB; use 'mqadmin exportMetadata'"),
                    new Reason(
                            "checkRocksdbCqWriteProgress",
                            "queues are not kept in RocksDB; 'mqadmin storeVerify' checks them"),
                    new Reason(
                            "switchTimerEngine",
                            "there is one store of timers; 'mqadmin timerList' shows them"),
                    new Reason(
                            "dumpCompactionLog",
                            "there are no compacted topics; 'mqstore dump' prints the log"),
                    new Reason(
                            "getColdDataFlowCtrInfo updateColdDataFlowCtrGroupConfig removeColdDataFlowCtrGroupConfig",
                            "quotas limit a group's reads, whatever their age; use 'mqadmin updateQuota' and 'mqadmin quotaList'"),
                    new Reason(
                            "setCommitLogReadAheadMode",
                            "brokers leave read-ahead to the operating system; 'mqadmin updateQuota' slows a group that reads old messages"),
                    new Reason(
                            "sendMsgStatus checkMsgSendRT clusterRT",
                            "one command measures sends, with percentiles; use 'mqadmin bench'"),
                    new Reason(
                            "startMonitoring exportMetrics",
                            "brokers export their metrics to Prometheus; for one look use 'mqadmin doctor' or 'mqadmin statsAll'"),
                    new Reason(
                            "allocateMQ",
                            "members choose their queues themselves; 'mqadmin consumerProgress -g GROUP -s true' shows who has which"));

    /** An option of a command that exists. */
    record MissingOption(String command, String shortName, String longName, String reason) {}

    static final List<MissingOption> OPTIONS =
            List.of(
                    new MissingOption(
                            "queryMsgById",
                            "u",
                            "unitName",
                            "-n names the NameServers, so no unit is looked up"),
                    new MissingOption(
                            "queryMsgByKey",
                            "l",
                            "lastKey",
                            "the index has no pages; narrow the time range with -b and -e"),
                    new MissingOption("queryMsgByOffset", "r", "routeTopic", NO_LIGHT_QUEUES),
                    new MissingOption("printMsg", "l", "lmqParentTopic", NO_LIGHT_QUEUES));

    private NotOffered() {}

    /** Why there is no such command; empty if RocketMQ has none either. */
    static Optional<String> command(String name) {
        return COMMANDS.stream()
                .filter(it -> it.names().stream().anyMatch(name::equalsIgnoreCase))
                .map(Reason::text)
                .findFirst();
    }

    /** Why the command lacks the option in this word of a command line; empty if RocketMQ's does, too. */
    static Optional<String> option(String command, String word) {
        String name = word.replaceFirst("=.*", "");
        return OPTIONS.stream()
                .filter(it -> it.command().equals(command))
                .filter(
                        it ->
                                name.equals("-" + it.shortName())
                                        || name.equals("--" + it.longName()))
                .map(MissingOption::reason)
                .findFirst();
    }
}
