package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.ServersSecret;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.client.admin.Controllers;
import io.apogeemq.remoting.protocol.controller.MasterHeader;

/** Makes a broker the master of its group. Threads: confined to the main thread. */
public final class ElectMaster {
    private ElectMaster() {}

    public static Command command() {
        return Command.named("electMaster", Subject.NAME_SERVERS)
                .changesWhatItNames()
                .destructive()
                .purpose("make a broker the master; messages that it lacks are lost")
                .required("a", "controllerAddress", "any controller, host:port")
                .required("b", "brokerId", "its id; getSyncStateSet shows it")
                .required("bn", "brokerName", "its broker name")
                .required("c", "clusterName", "its cluster")
                .examples("-a localhost:9878 -b 2 -bn broker-a -c DefaultCluster")
                .runs(call -> ServersSecret.atControllers(call, it -> run(call, it)));
    }

    private static void run(Invocation call, Controllers controllers) {
        String cluster = call.arguments().require("clusterName");
        String name = call.arguments().require("brokerName");
        long id = call.arguments().longOr("brokerId", 0, 1, Long.MAX_VALUE);
        MasterHeader master = controllers.electMaster(call.controllers(), cluster, name, id);
        call.answerMembers(
                json ->
                        json.member("brokerName", name)
                                .member("clusterName", cluster)
                                .memberUnlessEmpty("electionReason", master.reason().wireName())
                                .member("masterAddress", master.masterAddress())
                                .member("masterBrokerId", master.masterBrokerId())
                                .member("masterEpoch", master.masterEpoch())
                                .member("syncStateSetEpoch", master.syncStateSetEpoch()),
                out -> {
                    out.println("#ClusterName\t" + cluster);
                    out.println("#BrokerName\t" + name);
                    out.println("#BrokerMasterAddr\t" + master.masterAddress());
                    out.println("#MasterEpoch\t" + master.masterEpoch());
                    out.println("#SyncStateSetEpoch\t" + master.syncStateSetEpoch());
                    out.println("#ElectedBecause\t" + master.reason().text());
                });
    }
}
