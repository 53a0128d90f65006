package io.apogeemq.admin.cluster;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.ServersSecret;
import io.apogeemq.admin.Subject;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import java.util.List;
import org.apache.commons.cli.Options;

/** Shows, adds and removes controllers. Threads: confined to the main thread. */
public final class ControllerMembers {
    private ControllerMembers() {}

    public static Command show() {
        return Command.named("getControllerMetaData", Subject.NAME_SERVERS)
                .readsOnly()
                .purpose("show the controllers and their leader")
                .with(options())
                .examples("-a localhost:9878")
                .runs(call -> print(call, call.admin().controllers().metadata(controller(call))));
    }

    public static Command add() {
        return Command.named("addController", Subject.NAME_SERVERS)
                .changesWhatItNames()
                .purpose("add a running, empty controller to the group")
                .with(memberOptions())
                .required("p", "peerAddress", "its host:port")
                .examples("-a localhost:9878 -i n1 -p localhost:9868")
                .runs(ControllerMembers::runAdd);
    }

    public static Command remove() {
        return Command.named("removeController", Subject.NAME_SERVERS)
                .changesWhatItNames()
                .destructive()
                .purpose("remove a controller from the group")
                .with(memberOptions())
                .examples("-a localhost:9878 -i n1")
                .runs(ControllerMembers::runRemove);
    }

    private static Options options() {
        return new Options()
                .addOption(OptionTexts.required("a", "controllerAddress", "any member, host:port"));
    }

    private static Options memberOptions() {
        return options().addOption(OptionTexts.required("i", "id", "its controllerDLegerSelfId"));
    }

    private static String controller(Invocation call) {
        return call.controllers();
    }

    private static void runAdd(Invocation call) {
        String id = call.arguments().require("id");
        String address = call.arguments().require("peerAddress");
        ServersSecret.atControllers(call, it -> print(call, it.add(controller(call), id, address)));
    }

    private static void runRemove(Invocation call) {
        String id = call.arguments().require("id");
        ServersSecret.atControllers(call, it -> print(call, it.remove(controller(call), id)));
    }

    private static void print(Invocation call, ControllerMetadataResponseHeader group) {
        List<String> peers = group.peerList();
        call.answerMembers(
                json ->
                        json.member("group", group.group())
                                .member("leaderAddress", group.controllerLeaderAddress())
                                .member("leaderId", group.controllerLeaderId())
                                .strings("peers", peers),
                out -> {
                    out.println("#ControllerGroup\t" + group.group());
                    out.println("#ControllerLeaderId\t" + group.controllerLeaderId());
                    out.println("#ControllerLeaderAddress\t" + group.controllerLeaderAddress());
                    peers.forEach(peer -> out.println("#Peer:\t" + peer));
                });
    }
}
