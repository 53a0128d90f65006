package io.apogeemq.admin.cli.standby;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Sites;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Makes standbys the active masters, one after the other. Threads: confined to the main thread. */
public final class StandbyPromote {
    /** A step waits for the other site's NameServers and master. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private StandbyPromote() {}

    public static Command command() {
        return Command.named("standbyPromote", Subject.CLUSTER)
                .needsNamedTarget() // it switches a whole site
                .destructive()
                .purpose("make a standby site the active one")
                .with(OptionTexts.brokerOrCluster())
                .flag(
                        "f",
                        "force",
                        "also if the active site does not answer; messages that only it has are lost")
                .examples("-c DefaultCluster", "-b 192.0.2.1:10911 --force")
                .runs(StandbyPromote::run);
    }

    private static void run(Invocation call) {
        Sites sites = AdminClient.over(call.admin().connections(), STEP_TIMEOUT).sites();
        if (call.arguments().has("brokerAddr")) {
            promoteAll(call, sites, Targets.of(call), List.of());
            return;
        }
        SiteSurvey site = SiteSurvey.of(call, sites, call.arguments().require("clusterName"));
        List<String> obstacles = site.obstacles();
        if (!obstacles.isEmpty() && !call.arguments().has("force")) {
            throw new CommandFailed(
                    "nothing was switched: "
                            + String.join("; ", obstacles)
                            + ". Correct that, or switch single brokers with -b. If the other site is lost, add --force");
        }
        promoteAll(call, sites, Targets.ofBrokers(site.masters()), site.missing());
    }

    private static void promoteAll(
            Invocation call, Sites sites, Targets targets, List<String> missing) {
        missing.forEach(it -> call.warn("Broker '" + it + "' has no master at this site."));
        Map<String, SiteStatus> byAddress = targets.ask(address -> promote(call, sites, address));
        call.answerMembers(
                json -> json.objectsByName("brokers", byAddress).strings("missing", missing),
                out -> {});
        targets.requireAll();
        if (!missing.isEmpty()) {
            throw new CommandFailed(
                    "the brokers "
                            + missing
                            + " are not switched. Unless you have retired them, start their standbys and repeat the command");
        }
    }

    private static SiteStatus promote(Invocation call, Sites sites, String address) {
        SiteStatus status = sites.promote(address, call.arguments().has("force"));
        if (!status.isStandby()) {
            call.line(
                    address
                            + " is active already; last switch: "
                            + StandbyStatus.text(status.lastSwitch()));
            if (status.standbys().isEmpty()) {
                call.warn(
                        address
                                + " has no standby connected. If there is another site, check with 'mqadmin standbyStatus' there that it is not active too.");
            }
            return status;
        }
        status.following().orElseThrow().problems().forEach(it -> call.warn(address + ": " + it));
        status = awaitActive(call, sites, address);
        call.line(address + " is active: " + StandbyStatus.text(status.lastSwitch()));
        if (status.lastSwitch().step() == SiteSwitch.Step.FORCED) {
            call.warn(
                    "The other site is not fenced until the sites reach each other. Keep clients away from it until 'mqadmin standbyRejoin' has made it the standby.");
        }
        return status;
    }

    /** Never forces: a master that has handed over is silent for a moment, while it opens its store again. */
    private static SiteStatus awaitActive(Invocation call, Sites sites, String address) {
        long begin = call.clock().nanoTime();
        String problem = "";
        while (call.clock().nanoTime() - begin < PATIENCE.toNanos()) {
            call.pause(PAUSE.toNanos());
            try {
                SiteStatus status = sites.promote(address, false);
                if (!status.isStandby()) {
                    return status;
                }
                problem =
                        "it is " + status.following().orElseThrow().bytesBehind() + " bytes behind";
            } catch (MqException e) {
                problem = e.getMessage();
            }
        }
        throw new CommandFailed(
                "'"
                        + address
                        + "' is not active yet, and the other site may have stopped. Repeat the command: "
                        + problem);
    }
}
