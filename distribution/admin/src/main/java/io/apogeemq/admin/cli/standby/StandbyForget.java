package io.apogeemq.admin.cli.standby;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Existence;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.remoting.protocol.admin.StatusKeys;

/** Tells active masters that the other site is gone for good. Threads: confined to the main thread. */
public final class StandbyForget {
    private StandbyForget() {}

    public static Command command() {
        return Command.named("standbyForget", Subject.CLUSTER)
                .needsNamedTarget() // it concerns a whole site
                .destructive()
                .purpose("tell the active site that the other one is gone for good")
                .with(OptionTexts.brokerOrCluster())
                .examples("-c DefaultCluster", "-b 192.0.2.1:10911")
                .runs(StandbyForget::run);
    }

    private static void run(Invocation call) {
        Targets targets = Targets.of(call);
        Existence before =
                Existence.on(
                        targets,
                        it ->
                                call.admin()
                                        .cluster()
                                        .brokerStatus(it)
                                        .containsKey(StatusKeys.STANDBY_MISSING));
        targets.each(
                address -> {
                    call.admin().sites().forgetStandby(address);
                    call.line(address + " no longer looks for another site.");
                });
        targets.finish(call, before::write);
        before.warnIfAbsent(call, "other site to forget");
    }
}
