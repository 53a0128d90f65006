package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Says which limit of retries counts. A member that pulls may send its own with each failed message, and that beats the group's. */
final class RetryLimits implements Check {
    /** The members of a group rarely differ, and each costs a request. */
    static final int MAX_ASKED = 8;

    /** The settings in the reports of Apache's push consumer and of ours; -1 unless they are set. */
    private static final String OF_APACHE = "maxReconsumeTimes";

    private static final String OF_OURS = "maxRetries";
    private static final int USUAL_OF_APACHE = 16;

    /** @param setting the member's; empty if it has none that counts */
    private record Rule(String variant, String setting, long limit) {
        static Rule without(String variant) {
            return new Rule(variant, "", 0);
        }
    }

    /** Only these have limits to tell. A gRPC consumer would answer with a dump of its threads. */
    static boolean arePushed(ConsumerConnection members) {
        return members.consumeType() == ConsumeType.CONSUME_PASSIVELY
                && members.messageModel() == MessageModel.CLUSTERING;
    }

    @Override
    public void run(GroupFacts group, Findings findings) {
        SubscriptionGroupConfig config =
                group.brokers().stream()
                        .flatMap(it -> it.config().stream())
                        .findFirst()
                        .orElse(null);
        if (config == null) {
            return;
        }
        Map<Rule, List<String>> members = new LinkedHashMap<>();
        if (group.connected().filter(RetryLimits::arePushed).isPresent()) {
            boolean pops = group.subscriptions().keySet().stream().anyMatch(group::pops);
            group.reports()
                    .forEach(
                            (id, report) ->
                                    report.answer()
                                            .flatMap(it -> ruleOf(it, pops))
                                            .ifPresent(
                                                    rule ->
                                                            members.computeIfAbsent(
                                                                            rule,
                                                                            any ->
                                                                                    new ArrayList<>())
                                                                    .add(id)));
        }
        if (members.isEmpty()) {
            members.put(
                    Rule.without(group.connected().map(RetryLimits::variantOf).orElse("")),
                    List.of());
        }
        // It makes no difference which of two equal limits counts.
        members.keySet()
                .removeIf(it -> it.variant().equals("own") && it.limit() == config.retryMaxTimes());
        members.forEach(
                (rule, ids) -> {
                    Finding.Builder remark =
                            Finding.of(Kind.RETRY_LIMIT, Severity.NOTE, group.about())
                                    .variant(rule.variant())
                                    .text(
                                            "case",
                                            rule.variant().isEmpty() ? "unknown" : rule.variant())
                                    .names("members", ids)
                                    .count("retryMaxTimes", config.retryMaxTimes());
                    if (!rule.setting().isEmpty()) {
                        remark.text("setting", rule.setting()).count("limit", rule.limit());
                    }
                    findings.remark(remark);
                });
    }

    private static String variantOf(ConsumerConnection members) {
        if (members.messageModel() == MessageModel.BROADCASTING
                && members.consumeType() != ConsumeType.CONSUME_POP) {
            return "broadcast";
        }
        return switch (members.consumeType()) {
            case CONSUME_POP -> "pop";
            case CONSUME_ACTIVELY -> "pull";
            case CONSUME_PASSIVELY -> "";
        };
    }

    /** Empty for a client that does not tell its limit. */
    private static Optional<Rule> ruleOf(ConsumerRunningInfo member, boolean pops) {
        boolean isOurs = member.properties().containsKey(OF_OURS);
        String setting = isOurs ? OF_OURS : OF_APACHE;
        String text = member.properties().getOrDefault(setting, "");
        if (!text.matches("-1|\\d{1,10}")) {
            return Optional.empty();
        }
        long limit = Long.parseLong(text);
        if (limit < 0 && Boolean.parseBoolean(member.properties().get("PROP_CONSUMEORDERLY"))) {
            return Optional.of(new Rule("endless", setting, limit));
        }
        if (limit < 0 && isOurs) {
            return Optional.of(Rule.without("group"));
        }
        return Optional.of(
                new Rule(
                        pops && !isOurs ? "popped" : "own",
                        setting,
                        limit < 0 ? USUAL_OF_APACHE : limit));
    }
}
