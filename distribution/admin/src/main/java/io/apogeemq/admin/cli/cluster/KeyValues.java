package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Existence;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;

/** Changes the key-value store of all NameServers. Threads: confined to the main thread. */
public final class KeyValues {
    private KeyValues() {}

    public static Command update() {
        return named("updateKvConfig")
                .purpose("set an entry of the NameServers' key-value store")
                .required("v", "value", "its value")
                .examples("-s ORDER_TOPIC_CONFIG -k orders -v broker-a:8")
                .runs(KeyValues::runUpdate);
    }

    public static Command delete() {
        return named("deleteKvConfig")
                .destructive()
                .purpose("delete an entry of the NameServers' key-value store")
                .examples("-s ORDER_TOPIC_CONFIG -k orders")
                .runs(KeyValues::runDelete);
    }

    private static Command.Builder named(String name) {
        return Command.named(name, Subject.NAME_SERVERS)
                .changesWhatItNames()
                .required("s", "namespace", "its namespace")
                .required("k", "key", "its key");
    }

    private static void runUpdate(Invocation call) {
        String namespace = call.arguments().require("namespace");
        String key = call.arguments().require("key");
        String value = call.arguments().require("value");
        Targets servers = Targets.ofNameServers(call);
        servers.each(address -> call.admin().nameServers().put(address, namespace, key, value));
        servers.finish(
                call,
                json ->
                        json.member("key", key)
                                .member("namespace", namespace)
                                .member("value", value));
        call.line("create or update kv config to namespace success.");
    }

    private static void runDelete(Invocation call) {
        String namespace = call.arguments().require("namespace");
        String key = call.arguments().require("key");
        Targets servers = Targets.ofNameServers(call);
        Existence before =
                Existence.on(
                        servers,
                        it -> call.admin().nameServers().list(it, namespace).containsKey(key));
        servers.each(address -> call.admin().nameServers().delete(address, namespace, key));
        servers.finish(
                call, json -> before.write(json.member("key", key).member("namespace", namespace)));
        call.line("delete kv config from namespace success.");
        before.warnIfAbsent(call, "key '" + key + "' in namespace '" + namespace + "'");
    }
}
