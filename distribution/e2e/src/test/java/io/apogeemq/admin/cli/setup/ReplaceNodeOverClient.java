package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import java.util.List;

/** For the simulation: what replaceNode asks of a cluster with a recorded plan. It writes no files. */
public final class ReplaceNodeOverClient {

    private ReplaceNodeOverClient() {}

    public static void run(AdminClient admin, String cluster, String dead, String next) {
        PlanEditor.requireSilent(admin, dead, "stop it for good first");
        var editor = new PlanEditor(admin, new Fanout(Runnable::run));
        List<Replica> lost = ReplaceNode.lostMembers(dead, editor.sets());
        Plan plan = editor.replacing(dead, next, !lost.isEmpty());
        editor.record(plan);
        String controllers = editor.present().now().controllers();
        for (Replica member : lost) {
            admin.controllers()
                    .forgetBrokers(
                            controllers,
                            cluster,
                            member.brokerName(),
                            Long.toString(member.brokerId()));
        }
    }
}
