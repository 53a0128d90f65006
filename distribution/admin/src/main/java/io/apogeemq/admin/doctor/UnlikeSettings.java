package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.Finding;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.admin.finding.Severity;
import io.apogeemq.admin.operation.SettingValue;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Members of one broker name that differ in what they keep, or in what they would do as master. */
final class UnlikeSettings implements Check {
    /** They can't simply be changed on a running broker. */
    private static final List<String> FIXED =
            List.of(
                    "brokerClusterName",
                    "enableControllerMode",
                    "mappedFileSizeCommitLog",
                    "messageDelayLevel",
                    "messageIndexEnable");

    private static final List<String> SITE = List.of("siteName", "standbyOf");

    private static final List<String> LIVE = List.of("fileReservedTime", "maxMessageSize");

    /** These count only on a master, and a fixed slave usually differs in some. */
    private static final List<String> FIXED_IF_ELECTED = List.of("controllerAddr", "flushDiskType");

    private static final List<String> LIVE_IF_ELECTED =
            List.of(
                    "autoCreateSubscriptionGroup",
                    "autoCreateTopicEnable",
                    "brokerPermission",
                    "enableAutoInSyncReplicas",
                    "inSyncReplicas",
                    "minInSyncReplicas",
                    "priorityOrderAsc",
                    "rejectTransactionMessage",
                    "timerMaxDelaySec",
                    "transactionCheckMax");

    /** Each member may have its own value, but one without any can't do what the others do. */
    private static final List<String> NEEDED_BY_ALL = List.of("externalAddress", "archiveLocation");

    /** These describe a process or its machine. Any other setting is compared, so a new one needs no entry. */
    private static final Pattern OWN =
            Pattern.compile(
                    "broker(Id|Role|IP.|ElectionPriority)|preferredMaster|.*(Port|Address|[nN]amesrvAddr)|(io|tls|metrics).*");

    @Override
    public void run(ClusterFacts cluster, Findings findings) {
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

    private static void compare(BrokerFacts first, BrokerFacts other, Findings findings) {
        List<String> keys = new ArrayList<>(FIXED);
        keys.addAll(LIVE);
        keys.addAll(SITE);
        if (first.isElected() && other.isElected()) {
            keys.addAll(FIXED_IF_ELECTED);
            keys.addAll(LIVE_IF_ELECTED);
        }
        for (String key : keys) {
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
                if (LIVE.contains(key) || LIVE_IF_ELECTED.contains(key)) {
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
        return !one.isEmpty()
                && !other.isEmpty()
                && !one.equals(other)
                && !SettingValue.of(key, one).equals(SettingValue.of(key, other));
    }
}
