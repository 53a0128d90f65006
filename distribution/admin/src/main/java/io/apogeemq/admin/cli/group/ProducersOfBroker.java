package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.remoting.protocol.group.ConnectedProducer;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;

/** Lists all producers that are connected to a broker. Threads: confined to the main thread. */
public final class ProducersOfBroker {
    private ProducersOfBroker() {}

    public static Command command() {
        return Command.named("producer", Subject.GROUPS)
                .readsOnly()
                .purpose("list all producers that are connected to a broker")
                .required("b", "broker", "the broker, host:port")
                .examples("-b 192.0.2.1:10911")
                .runs(ProducersOfBroker::run);
    }

    private static void run(Invocation call) {
        SortedMap<String, List<ConnectedProducer>> groups =
                call.admin().cluster().producers(call.arguments().require("broker"));
        call.answer(
                json -> {
                    json.beginObject().name("groups").beginObject();
                    groups.forEach(json::objects);
                    json.endObject().endObject();
                },
                out ->
                        groups.forEach(
                                (group, producers) ->
                                        producers.forEach(it -> out.println(line(group, it)))));
    }

    private static String line(String group, ConnectedProducer producer) {
        return String.format(
                Locale.ROOT,
                "producer group (%s) instance : clientId=%s,remoteIP=%s, language=%s, version=%d, lastUpdateTimestamp=%d%s",
                group,
                producer.clientId(),
                producer.remoteAddress(),
                producer.language(),
                producer.version(),
                producer.lastUpdateTimestamp(),
                producer.sdkVersion().isEmpty() ? "" : ", sdkVersion=" + producer.sdkVersion());
    }
}
