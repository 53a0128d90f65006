package io.apogeemq.admin.cluster;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import java.util.List;
import org.apache.commons.cli.Options;

/** Changes the key-value store of all NameServers. Threads: confined to the main thread. */
public final class KeyValues {
    private KeyValues() {}

    public static Command update() {
        return new Command(
                Subject.NAME_SERVERS,
                "updateKvConfig",
                "set an entry of the NameServers' key-value store",
                options().addOption(OptionTexts.required("v", "value", "its value")),
                List.of("-s ORDER_TOPIC_CONFIG -k orders -v broker-a:8"),
                KeyValues::runUpdate);
    }

    public static Command delete() {
        return new Command(
                Subject.NAME_SERVERS,
                "deleteKvConfig",
                "delete an entry of the NameServers' key-value store",
                options(),
                List.of("-s ORDER_TOPIC_CONFIG -k orders"),
                KeyValues::runDelete);
    }

    private static Options options() {
        return new Options()
                .addOption(OptionTexts.required("s", "namespace", "its namespace"))
                .addOption(OptionTexts.required("k", "key", "its key"));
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
        servers.each(address -> call.admin().nameServers().delete(address, namespace, key));
        servers.finish(call, json -> json.member("key", key).member("namespace", namespace));
        call.line("delete kv config from namespace success.");
    }
}
