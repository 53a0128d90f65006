package io.apogeemq.admin.cluster;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.remoting.protocol.controller.MasterHeader;
import java.util.List;
import org.apache.commons.cli.Options;

/** Makes a broker the master of its group. Threads: confined to the main thread. */
public final class ElectMaster {
    private ElectMaster() {}

    public static Command command() {
        return new Command(
                Subject.NAME_SERVERS,
                "electMaster",
                "make a broker the master; messages that it lacks are lost",
                new Options()
                        .addOption(
                                OptionTexts.required(
                                        "a", "controllerAddress", "any controller, host:port"))
                        .addOption(
                                OptionTexts.required(
                                        "b", "brokerId", "its id; getSyncStateSet shows it"))
                        .addOption(OptionTexts.required("bn", "brokerName", "its broker name"))
                        .addOption(OptionTexts.required("c", "clusterName", "its cluster")),
                List.of("-a localhost:9878 -b 2 -bn broker-a -c DefaultCluster"),
                ElectMaster::run);
    }

    private static void run(Invocation call) {
        String cluster = call.arguments().require("clusterName");
        String name = call.arguments().require("brokerName");
        long id = call.arguments().longOr("brokerId", 0, 1, Long.MAX_VALUE);
        MasterHeader master =
                call.admin()
                        .controllers()
                        .electMaster(
                                call.arguments().require("controllerAddress"), cluster, name, id);
        call.answer(
                json ->
                        json.beginObject()
                                .member("brokerName", name)
                                .member("clusterName", cluster)
                                .memberUnlessEmpty("electionReason", master.reason().wireName())
                                .member("masterAddress", master.masterAddress())
                                .member("masterBrokerId", master.masterBrokerId())
                                .member("masterEpoch", master.masterEpoch())
                                .member("syncStateSetEpoch", master.syncStateSetEpoch())
                                .endObject(),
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
