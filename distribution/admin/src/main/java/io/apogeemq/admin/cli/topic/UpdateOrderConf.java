package io.apogeemq.admin.cli.topic;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Existence;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.NameServerAdmin;
import io.apogeemq.client.admin.Topics;
import java.util.stream.Stream;

/**
 * Reads, replaces or deletes the order configuration of a topic: the queues that producers use while the
 * NameServers have {@code orderMessageEnable=true}.
 *
 * <p>Threads: confined to the main thread.
 */
public final class UpdateOrderConf {
    private UpdateOrderConf() {}

    public static Command command() {
        return Command.named("updateOrderConf", Subject.TOPICS)
                .changesWhatItNames()
                .purpose("show, set or delete the queues that are fixed for ordered sends")
                .required("t", "topic", "name of the topic")
                .required("m", "method", "get, put or delete")
                .value("v", "orderConf", "for put: broker:queues;broker:queues")
                .examples("-t orders -m get", "-t orders -m put -v 'broker-a:8;broker-b:8'")
                .runs(UpdateOrderConf::run);
    }

    private static void run(Invocation call) {
        String topic = call.arguments().require("topic");
        String method = call.arguments().require("method");
        switch (method) {
            case "get" -> get(call, topic);
            case "put" -> put(call, topic);
            case "delete" -> delete(call, topic);
            default ->
                    throw new UsageProblem("--method '" + method + "' must be get, put or delete");
        }
    }

    private static void get(Invocation call, String topic) {
        String order = call.admin().topics().orderOf(topic);
        if (order.isEmpty()) {
            throw new CommandFailed(
                    "topic '" + topic + "' has no order configuration; set one with -m put");
        }
        call.answerMembers(
                json -> json.member("orderConf", order).member("topic", topic),
                out ->
                        out.println(
                                "get orderConf success. topic=["
                                        + topic
                                        + "], orderConf=["
                                        + order
                                        + "]"));
    }

    private static void put(Invocation call, String topic) {
        String order = call.arguments().require("orderConf");
        // Producers parse this text, and can't send to the topic if it is malformed.
        if (!Stream.of(order.split(";", -1))
                .allMatch(part -> part.matches("[^:\\s]+:[1-9]\\d{0,4}"))) {
            throw new UsageProblem(
                    "--orderConf '" + order + "' must be like 'broker-a:8;broker-b:8'");
        }
        Targets servers = Targets.ofNameServers(call);
        servers.each(
                address ->
                        call.admin()
                                .nameServers()
                                .put(address, Topics.ORDER_NAMESPACE, topic, order));
        servers.finish(call, json -> json.member("orderConf", order).member("topic", topic));
        call.line("update orderConf success. topic=[" + topic + "], orderConf=[" + order + "]");
    }

    private static void delete(Invocation call, String topic) {
        Targets servers = Targets.ofNameServers(call);
        NameServerAdmin admin = call.admin().nameServers();
        Existence before =
                Existence.on(
                        servers, it -> admin.list(it, Topics.ORDER_NAMESPACE).containsKey(topic));
        servers.each(address -> admin.delete(address, Topics.ORDER_NAMESPACE, topic));
        servers.finish(call, json -> before.write(json.member("topic", topic)));
        call.line("delete orderConf success. topic=[" + topic + "]");
        before.warnIfAbsent(call, "order configuration of topic '" + topic + "'");
    }
}
