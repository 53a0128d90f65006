package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.SettingValue;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.broker.config.ArchiveKeys;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.DelayKeys;
import io.apogeemq.broker.config.IndexKeys;
import io.apogeemq.broker.config.PopKeys;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.config.SetKeys;
import io.apogeemq.broker.config.TransactionKeys;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Members of one broker name that differ in what they keep or would do as master, and replica sets of nodes that differ. */
final class UnlikeSettings implements Check {
    /** They can't simply be changed on a running broker. */
    private static final List<String> FIXED =
            List.of(
                    BrokerConfigKeys.BROKER_CLUSTER_NAME.name(),
                    ReplicationKeys.ENABLE_CONTROLLER_MODE.name(),
                    BrokerConfigKeys.MAPPED_FILE_SIZE_COMMIT_LOG.name(),
                    DelayKeys.MESSAGE_DELAY_LEVEL.name(),
                    IndexKeys.MESSAGE_INDEX_ENABLE.name());

    private static final List<String> SITE =
            List.of(ReplicationKeys.SITE_NAME.name(), ReplicationKeys.STANDBY_OF.name());

    private static final String RETENTION = RetentionKeys.FILE_RESERVED_TIME.name();
    private static final String FLUSH = BrokerConfigKeys.FLUSH_DISK_TYPE.name();
    private static final List<String> LIVE =
            List.of(RETENTION, BrokerConfigKeys.MAX_MESSAGE_SIZE.name());

    /** These count only on a master, and a fixed slave usually differs in some. */
    private static final List<String> FIXED_IF_ELECTED =
            List.of(ReplicationKeys.CONTROLLER_ADDR.name(), FLUSH);

    private static final List<String> LIVE_IF_ELECTED =
            List.of(
                    BrokerConfigKeys.AUTO_CREATE_SUBSCRIPTION_GROUP.name(),
                    BrokerConfigKeys.AUTO_CREATE_TOPIC_ENABLE.name(),
                    BrokerConfigKeys.BROKER_PERMISSION.name(),
                    ReplicationKeys.ENABLE_AUTO_IN_SYNC_REPLICAS.name(),
                    ReplicationKeys.IN_SYNC_REPLICAS.name(),
                    ReplicationKeys.MIN_IN_SYNC_REPLICAS.name(),
                    PopKeys.PRIORITY_ORDER_ASC.name(),
                    TransactionKeys.REJECT_TRANSACTION_MESSAGE.name(),
                    DelayKeys.TIMER_MAX_DELAY.name(),
                    TransactionKeys.TRANSACTION_CHECK_MAX.name());

    /** Each member may have its own value, but one without any can't do what the others do. */
    private static final List<String> NEEDED_BY_ALL =
            List.of(BrokerConfigKeys.EXTERNAL_ADDRESS.name(), ArchiveKeys.LOCATION.name());

    /** These describe a process or its machine. Any other setting is compared, so a new one needs no entry. */
    private static final Pattern OWN =
            Pattern.compile(
                    "broker(Id|Role|IP.|ElectionPriority)|preferredMaster|.*(Port|Address|[nN]amesrvAddr)|(io|tls|metrics).*");

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        if (!cluster.nodes().isEmpty()) { // the status has what a set has stored
            cluster.masters().forEach(it -> it.status().neededFor(Kind.UNLIKE_SETTINGS, findings));
        }
        compareSets(cluster.masters(), findings);
        for (List<BrokerFacts> members : cluster.byName()) {
            if (members.size() == 1) {
                continue;
            }
            List<BrokerFacts> known =
                    members.stream()
                            .filter(
                                    it ->
                                            it.settings()
                                                    .neededFor(Kind.UNLIKE_SETTINGS, findings)
                                                    .isPresent())
                            .toList();
            for (int i = 1; i < known.size(); i++) {
                BrokerFacts first = known.get(0);
                BrokerFacts other = known.get(i);
                compare(first, other, findings);
                reportLacking(first, other, findings);
                reportLacking(other, first, findings);
                // Other products and releases have other defaults.
                if (Stream.of(first, other)
                        .allMatch(
                                it ->
                                        it.isElected()
                                                && cluster.vitals().of(it.about()).isPresent())) {
                    noteOthers(first, other, findings);
                }
            }
        }
    }

    /** Nothing spreads between the sets of a cluster by itself. */
    private static void compareSets(List<BrokerFacts> masters, Findings findings) {
        List<BrokerFacts> storing = masters.stream().filter(it -> it.stored().isPresent()).toList();
        for (BrokerFacts set : storing) {
            for (ConfigKey setting : SetKeys.all()) {
                String key = setting.name();
                List<BrokerFacts> peers =
                        storing.stream()
                                .filter(it -> it.node().cluster().equals(set.node().cluster()))
                                .toList();
                if (peers.stream().noneMatch(it -> isStored(key, it))) {
                    continue;
                }
                BrokerFacts model =
                        peers.stream().reduce((one, other) -> model(key, one, other)).orElseThrow();
                if (differ(key, inSet(key, set), inSet(key, model))) {
                    findings.add(
                            Finding.of(
                                            Kind.UNLIKE_SETTINGS,
                                            key.equals(RETENTION)
                                                    ? Severity.WARNING
                                                    : Severity.NOTE,
                                            set.about())
                                    .variant("sets")
                                    .text("key", key)
                                    .text("value", inSet(key, set))
                                    .text("other", model.node().brokerName())
                                    .text("otherValue", inSet(key, model))
                                    .command(
                                            "updateBrokerConfig",
                                            "-b",
                                            set.node().address(),
                                            "-k",
                                            key,
                                            "-v",
                                            inSet(key, model)));
                }
            }
        }
    }

    private static boolean isStored(String key, BrokerFacts broker) {
        return broker.stored().filter(it -> it.containsKey(key)).isPresent();
    }

    /** A stored value may still wait for a restart. */
    private static String inSet(String key, BrokerFacts master) {
        return master.stored().map(it -> it.get(key)).orElse(master.setting(key));
    }

    /** Whose value a remedy gives to the other: the longer retention, a stored value, or else the first. */
    private static BrokerFacts model(String key, BrokerFacts first, BrokerFacts other) {
        if (key.equals(RETENTION)
                && SettingValue.of(key, first.setting(key)) instanceof Duration one
                && SettingValue.of(key, other.setting(key)) instanceof Duration two) {
            return two.compareTo(one) > 0 ? other : first;
        }
        boolean isUnset = key.equals(FLUSH) && inSet(key, first).isEmpty();
        return isUnset || (isStored(key, other) && !isStored(key, first)) ? other : first;
    }

    private static void compare(BrokerFacts master, BrokerFacts member, Findings findings) {
        List<String> keys = new ArrayList<>(FIXED);
        keys.addAll(LIVE);
        keys.addAll(SITE);
        if (master.isElected() && member.isElected()) {
            keys.addAll(FIXED_IF_ELECTED);
            keys.addAll(LIVE_IF_ELECTED);
        }
        keys.removeIf(key -> isSettled(key, master, member));
        for (String key : keys) {
            BrokerFacts first = model(key, master, member);
            BrokerFacts other = first.equals(master) ? member : master;
            String wanted = first.setting(key);
            String value = other.setting(key);
            // A member that lacks these would take messages while the other site does.
            boolean isOfOtherSite = SITE.contains(key) && wanted.isEmpty() != value.isEmpty();
            if (isOfOtherSite || differ(key, wanted, value)) {
                Finding.Builder finding =
                        Finding.of(Kind.UNLIKE_SETTINGS, Severity.WARNING, other.about())
                                .text("key", key)
                                .text("value", value)
                                .text("other", first.node().address())
                                .text("otherValue", wanted);
                boolean canBeStored = other.stored().isPresent() && SetKeys.contains(key);
                if (canBeStored || LIVE.contains(key) || LIVE_IF_ELECTED.contains(key)) {
                    finding.command(
                            "updateBrokerConfig",
                            "-b",
                            other.node().address(),
                            "-k",
                            key,
                            "-v",
                            wanted);
                } else {
                    finding.variant("fixed");
                }
                findings.add(finding);
            }
        }
    }

    /** Members that have a stored value can't come to differ in it. One may still wait for its restart. */
    private static boolean isSettled(String key, BrokerFacts one, BrokerFacts other) {
        return isStored(key, one) && isStored(key, other);
    }

    private static void reportLacking(BrokerFacts member, BrokerFacts other, Findings findings) {
        Map<String, String> own = member.settings().answer().orElseThrow();
        for (String key : NEEDED_BY_ALL) {
            if ("".equals(own.get(key)) && !other.setting(key).isEmpty()) {
                findings.add(
                        Finding.of(Kind.UNLIKE_SETTINGS, Severity.WARNING, member.about())
                                .variant("lacking")
                                .text("key", key)
                                .text("other", other.node().address()));
            }
        }
    }

    private static void noteOthers(BrokerFacts first, BrokerFacts other, Findings findings) {
        List<String> judged =
                Stream.of(FIXED, SITE, LIVE, FIXED_IF_ELECTED, LIVE_IF_ELECTED)
                        .flatMap(List::stream)
                        .toList();
        List<String> keys =
                BrokerConfigKeys.SCHEMA.keys().stream()
                        .filter(
                                it ->
                                        it.hasEffect()
                                                && !it.isSecret()
                                                && it.type() != ConfigType.PATH)
                        .map(ConfigKey::name)
                        .filter(it -> !judged.contains(it) && !OWN.matcher(it).matches())
                        .filter(it -> !isSettled(it, first, other))
                        .filter(it -> differ(it, first.setting(it), other.setting(it)))
                        .toList();
        if (!keys.isEmpty()) {
            findings.add(
                    Finding.of(Kind.UNLIKE_SETTINGS, Severity.NOTE, other.about())
                            .variant("others")
                            .names("keys", keys)
                            .text("other", first.node().address()));
        }
    }

    private static boolean differ(String key, String one, String other) {
        if (key.equals(FLUSH) && one.isEmpty() != other.isEmpty()) {
            return (one + other).equals("SYNC_FLUSH"); // EarlyAnswers names the other value
        }
        return !one.isEmpty()
                && !other.isEmpty()
                && !one.equals(other)
                && !SettingValue.of(key, one).equals(SettingValue.of(key, other));
    }
}
