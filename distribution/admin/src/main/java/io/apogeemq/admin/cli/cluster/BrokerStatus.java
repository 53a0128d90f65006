package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * Shows the status and counters of brokers, or their settings. Threads: confined to the main
 * thread.
 */
public final class BrokerStatus {
    private static final String SETTINGS_HEAD = "============%s============";
    private static final String SETTINGS_LINE = "%2$-50s=  %3$s";

    private BrokerStatus() {}

    /** The command for status and counters. */
    public static Command command() {
        return named("brokerStatus")
                .purpose("show the status and counters of brokers")
                .runs(BrokerStatus::showStatus);
    }

    /** The command for settings. */
    public static Command ofSettings() {
        return named("getBrokerConfig")
                .purpose("show the effective settings of brokers")
                .runs(
                        call ->
                                showSettings(
                                        call,
                                        Targets.of(call, IfMissing.SHOW),
                                        call.admin().cluster()::brokerConfig));
    }

    private static Command.Builder named(String name) {
        return Command.named(name, Subject.CLUSTER)
                .readsOnly()
                .with(OptionTexts.brokerOrCluster())
                .examples("-b 192.0.2.1:10911", "-c DefaultCluster");
    }

    private static void showStatus(Invocation call) {
        String line = (call.arguments().has("clusterName") ? "%1$-24s " : "") + "%2$-32s: %3$s";
        show(
                call,
                Targets.of(call, IfMissing.SHOW),
                call.admin().cluster()::brokerStatus,
                "",
                line);
    }

    /** Shows the settings of servers of any kind. */
    static void showSettings(
            Invocation call,
            Targets servers,
            Function<String, SortedMap<String, String>> settings) {
        show(call, servers, settings, SETTINGS_HEAD, SETTINGS_LINE);
    }

    /**
     * @param head header for each server, if not empty
     * @param line line format for the server's address, a key and its value
     */
    private static void show(
            Invocation call,
            Targets servers,
            Function<String, SortedMap<String, String>> question,
            String head,
            String line) {
        Map<String, SortedMap<String, String>> byAddress = servers.ask(question);
        call.answerMembers(
                json -> {
                    json.name(servers.kind()).beginObject();
                    byAddress.forEach(json::texts);
                    json.endObject();
                },
                out ->
                        byAddress.forEach(
                                (address, values) -> print(out, address, values, head, line)));
        servers.requireAll();
    }

    private static void print(
            PrintStream out,
            String address,
            SortedMap<String, String> values,
            String head,
            String line) {
        if (!head.isEmpty()) {
            out.println(String.format(Locale.ROOT, head, address));
        }
        values.forEach(
                (key, value) -> out.println(String.format(Locale.ROOT, line, address, key, value)));
    }
}
