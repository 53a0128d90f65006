package io.apogeemq.admin.cluster;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import io.apogeemq.client.admin.Cluster;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.commons.cli.Options;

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
        return command(
                "brokerStatus",
                "show the status and counters of brokers",
                call -> {
                    String start = call.arguments().has("clusterName") ? "%1$-24s " : "";
                    run(call, Cluster::brokerStatus, "", start + "%2$-32s: %3$s");
                });
    }

    /** The command for settings. */
    public static Command ofSettings() {
        return command(
                "getBrokerConfig",
                "show the effective settings of brokers",
                call -> run(call, Cluster::brokerConfig, SETTINGS_HEAD, SETTINGS_LINE));
    }

    private static Command command(String name, String purpose, Consumer<Invocation> action) {
        return new Command(
                Subject.CLUSTER,
                name,
                purpose,
                new Options().addOptionGroup(OptionTexts.brokerOrCluster()),
                List.of("-b 192.0.2.1:10911", "-c DefaultCluster"),
                action);
    }

    /**
     * @param head header for each broker, if not empty
     * @param line line format for the broker's address, a key and its value
     */
    private static void run(
            Invocation call,
            BiFunction<Cluster, String, SortedMap<String, String>> question,
            String head,
            String line) {
        Targets targets = Targets.of(call);
        Map<String, SortedMap<String, String>> byAddress = new TreeMap<>();
        targets.each(
                address -> byAddress.put(address, question.apply(call.admin().cluster(), address)));
        call.answer(
                json -> {
                    json.beginObject().name("brokers").beginObject();
                    byAddress.forEach(json::texts);
                    json.endObject().endObject();
                },
                out ->
                        byAddress.forEach(
                                (address, values) -> print(out, address, values, head, line)));
        targets.requireAll();
    }

    /** Prints the settings of a server of any kind. */
    static void printSettings(PrintStream out, String address, SortedMap<String, String> values) {
        print(out, address, values, SETTINGS_HEAD, SETTINGS_LINE);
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
