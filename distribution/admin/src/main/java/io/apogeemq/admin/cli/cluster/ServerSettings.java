package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Shows and changes the settings of NameServers and controllers. Each server has its own, so a change
 * goes to all that the command line lists.
 *
 * <p>Threads: confined to the main thread.
 */
public final class ServerSettings {
    private static final String CONTROLLERS = "-a '192.0.2.1:9878;192.0.2.2:9878'";

    private ServerSettings() {}

    public static Command ofNameServers() {
        return Command.named("getNamesrvConfig", Subject.NAME_SERVERS)
                .readsOnly()
                .purpose("show the effective settings of the NameServers")
                .examples("")
                .runs(
                        call ->
                                BrokerStatus.showSettings(
                                        call,
                                        Targets.ofNameServers(call),
                                        call.admin().nameServers()::config));
    }

    public static Command ofControllers() {
        return forControllers("getControllerConfig")
                .readsOnly()
                .purpose("show the effective settings of controllers")
                .examples(CONTROLLERS)
                .runs(
                        call ->
                                BrokerStatus.showSettings(
                                        call,
                                        Targets.ofControllers(call),
                                        call.admin().controllers()::config));
    }

    public static Command updateNameServers() {
        return withChange(Command.named("updateNamesrvConfig", Subject.NAME_SERVERS))
                .purpose("change a setting of the running NameServers")
                .examples("-k orderMessageEnable -v true")
                .runs(
                        call ->
                                update(
                                        call,
                                        Targets.ofNameServers(call),
                                        "name server",
                                        call.admin().nameServers()::updateConfig));
    }

    public static Command updateControllers() {
        return withChange(forControllers("updateControllerConfig"))
                .purpose("change a setting of running controllers")
                .examples(CONTROLLERS + " -k enableElectUncleanMaster -v false")
                .runs(
                        call ->
                                update(
                                        call,
                                        Targets.ofControllers(call),
                                        "controller",
                                        call.admin().controllers()::updateConfig));
    }

    private static Command.Builder forControllers(String name) {
        return Command.named(name, Subject.NAME_SERVERS)
                .required("a", "controllerAddress", "the controllers, host:port;host:port");
    }

    private static Command.Builder withChange(Command.Builder command) {
        return command.changesWhatItNames()
                .required("k", "key", "name of the setting")
                .required("v", "value", "new value");
    }

    private static void update(
            Invocation call,
            Targets servers,
            String kind,
            BiFunction<String, Map<String, String>, String> change) {
        String key = call.arguments().require("key");
        String value = call.arguments().text("value").orElse("");
        servers.each(
                address -> {
                    String remark = change.apply(address, Map.of(key, value));
                    if (!remark.isEmpty()) {
                        call.warn(address + ": " + remark);
                    }
                    call.line("update " + kind + " config success![" + address + "]");
                    call.line(key + " : " + value);
                });
        servers.finish(call, json -> json.member("key", key).member("value", value));
    }
}
