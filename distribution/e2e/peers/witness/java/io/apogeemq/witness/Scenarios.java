package io.apogeemq.witness;

import java.util.Map;
import java.util.TreeMap;

/** The table of contents: the name of each scenario and the code that plays it. */
final class Scenarios {
    private static final Map<String, Scenario> BY_NAME = new TreeMap<>();

    static {
        BY_NAME.put("send-sync", SendScenarios::sync);
        BY_NAME.put("send-async", SendScenarios::async);
        BY_NAME.put("send-oneway", SendScenarios::oneway);
        BY_NAME.put("send-batch", SendScenarios::batch);
        BY_NAME.put("send-selector", SendScenarios::selector);
        BY_NAME.put("send-new-topic", SendScenarios::newTopic);
        BY_NAME.put("keyed-failover", KeyedFailoverScenario::run);
        BY_NAME.put("send-on", ForwardScenario::run);
        BY_NAME.put("echo", ForwardScenario::echo);
        BY_NAME.put("push-concurrent", PushScenarios::concurrent);
        BY_NAME.put("push-orderly", PushScenarios::orderly);
        BY_NAME.put("push-broadcast", PushScenarios::broadcast);
        BY_NAME.put("push-tags", PushScenarios::tags);
        BY_NAME.put("push-successor", PushScenarios::successor);
        BY_NAME.put("light-queues", LightQueueScenario::run);
        BY_NAME.put("packed-send", PackedScenarios::send);
        BY_NAME.put("packed-all", bench -> PackedScenarios.consume(bench, false));
        BY_NAME.put("packed-tag", bench -> PackedScenarios.consume(bench, true));
        BY_NAME.put("pop-members", PopScenarios::members);
        BY_NAME.put("pop-switch", PopScenarios::switchModes);
        BY_NAME.put("pop-priority", PopScenarios::priorities);
        BY_NAME.put("pop-retry", PopScenarios::retry);
        BY_NAME.put("pop-keys", PopScenarios::keys);
        BY_NAME.put("pop-slow", PopScenarios::slowListener);
        BY_NAME.put("delay-level", RetryScenarios::delayLevel);
        BY_NAME.put("retry-dead", RetryScenarios::deadLetters);
        BY_NAME.put("retry-orderly", RetryScenarios::orderlyDeadLetter);
        BY_NAME.put("lite-assign", LitePullScenarios::assign);
        BY_NAME.put("lite-subscribe", LitePullScenarios::subscribe);
        BY_NAME.put("lite-successor", LitePullScenarios::successor);
        BY_NAME.put("lite-rewind", LitePullScenarios::rewind);
        BY_NAME.put("tool-rewind", OffsetScenarios::toolRewinds);
        BY_NAME.put("topic-recreated", OffsetScenarios::recreatedTopic);
        BY_NAME.put("from-timestamp", OffsetScenarios::fromTimestamp);
        BY_NAME.put("skip-fetched", bench -> OffsetScenarios.skipFetched(bench, false));
        BY_NAME.put("skip-fetched-orderly", bench -> OffsetScenarios.skipFetched(bench, true));
        BY_NAME.put("replay", ReplayScenario::run);
        BY_NAME.put("running", RunningScenario::run);
        BY_NAME.put("reset-idle", OffsetScenarios::resetIdle);
        BY_NAME.put("reset-broadcast", OffsetScenarios::resetBroadcast);
        BY_NAME.put("sql-push", SqlScenarios::push);
        BY_NAME.put("sql-lite", SqlScenarios::lite);
        BY_NAME.put("sql-pull", SqlScenarios::pull);
        BY_NAME.put("sql-invalid", SqlScenarios::invalid);
        BY_NAME.put("sql-changed", SqlScenarios::changed);
        BY_NAME.put("query-key", QueryScenarios::byKey);
        BY_NAME.put("query-id", QueryScenarios::byId);
        BY_NAME.put("query-delayed", QueryScenarios::delayed);
        BY_NAME.put("query-clock", QueryScenarios::fromWrongClock);
        BY_NAME.put("request-reply", RequestScenarios::call);
        BY_NAME.put("request-restart", RequestScenarios::callAfterRestart);
        BY_NAME.put("request", RequestScenarios::ask);
        BY_NAME.put("reply", RequestScenarios::answer);
        BY_NAME.put("trace", TraceScenarios::write);
        BY_NAME.put("trace-burst", TraceScenarios::burst);
        BY_NAME.put("read-trace", TraceScenarios::read);
        BY_NAME.put("transactions", TransactionScenarios::transactions);
        BY_NAME.put("transactions-endure", TransactionScenarios::endure);
        BY_NAME.put("checks-shared", CheckScenarios::sharedGroup);
        BY_NAME.put("checks-rolling", CheckScenarios::rollingDeployment);
        BY_NAME.put("refused", AccessScenarios::refused);
        BY_NAME.put("give-up-in-namespace", AccessScenarios::giveUpInNamespace);
        BY_NAME.put("beside-refused", AccessScenarios::besideRefused);
        BY_NAME.put("trace-listed", bench -> TraceScenarios.write(bench.withFixedNames("traced-")));
        BY_NAME.put("tool", AccessScenarios::tool);
        BY_NAME.put("watched-shop", ProgramScenarios::shop);
        BY_NAME.put("exporter", ProgramScenarios::exporter);
        BY_NAME.put("dashboard", ProgramScenarios::dashboard);
        BY_NAME.put("connect", ProgramScenarios::connect);
        BY_NAME.put("members", MembersScenario::run);
        BY_NAME.put("backlog", BacklogScenario::run);
        BY_NAME.put("instance", InstanceScenario::run);
        BY_NAME.put("rebalance", new RebalanceScenario());
        BY_NAME.put("endure", new EnduranceScenario());
        BY_NAME.put("default-clients", DefaultClientsScenario::run);
        BY_NAME.put("orders", OrdersScenario::run);
    }

    private Scenarios() {}

    static Scenario byName(String name) {
        Scenario found = BY_NAME.get(name);
        if (found == null) {
            throw new IllegalArgumentException(
                    "no scenario '" + name + "'; there are " + BY_NAME.keySet());
        }
        return found;
    }
}
