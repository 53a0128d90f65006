package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.ServersSecret;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import java.util.List;

/** Shows, adds and removes controllers. Threads: confined to the main thread. */
public final class ControllerMembers {
    private ControllerMembers() {}

    public static Command show() {
        return named("getControllerMetaData")
                .readsOnly()
                .purpose("show the controllers and their leader")
                .examples("-a localhost:9878")
                .runs(call -> print(call, call.admin().controllers().metadata(call.controllers())));
    }

    public static Command add() {
        return ofMember("addController")
                .purpose("add a running, empty controller to the group")
                .required("p", "peerAddress", "its host:port")
                .examples("-a localhost:9878 -i n1 -p localhost:9868")
                .runs(ControllerMembers::runAdd);
    }

    public static Command remove() {
        return ofMember("removeController")
                .destructive()
                .purpose("remove a controller from the group")
                .examples("-a localhost:9878 -i n1")
                .runs(ControllerMembers::runRemove);
    }

    private static Command.Builder named(String name) {
        return Command.named(name, Subject.NAME_SERVERS)
                .required("a", "controllerAddress", "any member, host:port");
    }

    private static Command.Builder ofMember(String name) {
        return named(name).changesWhatItNames().required("i", "id", "its controllerDLegerSelfId");
    }

    private static void runAdd(Invocation call) {
        String id = call.arguments().require("id");
        String address = call.arguments().require("peerAddress");
        ServersSecret.atControllers(
                call, it -> print(call, it.add(call.controllers(), id, address)));
    }

    private static void runRemove(Invocation call) {
        String id = call.arguments().require("id");
        ServersSecret.atControllers(call, it -> print(call, it.remove(call.controllers(), id)));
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
