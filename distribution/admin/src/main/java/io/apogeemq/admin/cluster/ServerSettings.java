package io.apogeemq.admin.cluster;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.commons.cli.Options;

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
        return new Command(
                Subject.NAME_SERVERS,
                "getNamesrvConfig",
                "show the effective settings of the NameServers",
                new Options(),
                List.of(""),
                call ->
                        show(
                                call,
                                Targets.ofNameServers(call),
                                "nameServers",
                                call.admin().nameServers()::config));
    }

    public static Command ofControllers() {
        return new Command(
                Subject.NAME_SERVERS,
                "getControllerConfig",
                "show the effective settings of controllers",
                controllers(),
                List.of(CONTROLLERS),
                call ->
                        show(
                                call,
                                Targets.ofControllers(call),
                                "controllers",
                                call.admin().controllers()::config));
    }

    public static Command updateNameServers() {
        return new Command(
                Subject.NAME_SERVERS,
                "updateNamesrvConfig",
                "change a setting of the running NameServers",
                withChange(new Options()),
                List.of("-k orderMessageEnable -v true"),
                call ->
                        update(
                                call,
                                Targets.ofNameServers(call),
                                "name server",
                                call.admin().nameServers()::updateConfig));
    }

    public static Command updateControllers() {
        return new Command(
                Subject.NAME_SERVERS,
                "updateControllerConfig",
                "change a setting of running controllers",
                withChange(controllers()),
                List.of(CONTROLLERS + " -k enableElectUncleanMaster -v false"),
                call ->
                        update(
                                call,
                                Targets.ofControllers(call),
                                "controller",
                                call.admin().controllers()::updateConfig));
    }

    private static Options controllers() {
        return new Options()
                .addOption(
                        OptionTexts.required(
                                "a", "controllerAddress", "the controllers, host:port;host:port"));
    }

    private static Options withChange(Options options) {
        return options.addOption(OptionTexts.required("k", "key", "name of the setting"))
                .addOption(OptionTexts.required("v", "value", "new value"));
    }

    private static void show(
            Invocation call,
            Targets servers,
            String member,
            Function<String, SortedMap<String, String>> settings) {
        Map<String, SortedMap<String, String>> byAddress = new TreeMap<>();
        servers.each(address -> byAddress.put(address, settings.apply(address)));
        call.answer(
                json -> {
                    json.beginObject().name(member).beginObject();
                    byAddress.forEach(json::texts);
                    json.endObject().endObject();
                },
                out ->
                        byAddress.forEach(
                                (address, values) ->
                                        BrokerStatus.printSettings(out, address, values)));
        servers.requireAll();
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
