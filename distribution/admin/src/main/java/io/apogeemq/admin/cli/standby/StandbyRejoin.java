package io.apogeemq.admin.cli.standby;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.client.admin.Sites;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import java.time.Duration;
import java.util.function.Supplier;

/** Makes a site whose log differs the standby of the active one. Threads: confined to the main thread. */
public final class StandbyRejoin {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration ROLE_CHANGE = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private StandbyRejoin() {}

    public static Command command() {
        return Command.named("standbyRejoin", Subject.CLUSTER)
                .changesWhatItNames()
                .destructive()
                .purpose("make a former primary the standby of the active site, which -n names")
                .required("b", "brokerAddr", "the master of the site that rejoins, host:port")
                .flag(
                        "d",
                        "discard",
                        "accept that the messages which the active site lacks move to truncated/")
                .examples("-b 192.0.2.1:10911 --discard")
                .runs(StandbyRejoin::run);
    }

    private static void run(Invocation call) {
        call.nameServers();
        String address = call.arguments().require("brokerAddr");
        Cluster cluster = call.admin().cluster();
        Sites sites = call.admin().sites();
        SiteStatus own = patiently(call, () -> sites.status(address));
        String master =
                cluster.master(
                                patiently(call, () -> cluster.brokerConfig(address))
                                        .get("brokerName"))
                        .address();
        SiteStatus active = sites.status(master);
        if (master.equals(address) || active.isStandby()) {
            throw new CommandFailed(
                    "-n must name the NameServers of the active site, and -b the master of the other one");
        }
        if (!isFollowing(own)) {
            if (!call.arguments().has("discard")) {
                throw new CommandFailed(
                        "nothing was changed: '"
                                + address
                                + "' would stop taking messages, and truncate those that '"
                                + master
                                + "' lacks. Add --discard to accept that. The last switch: "
                                + StandbyStatus.text(active.lastSwitch())
                                + own.following()
                                        .map(it -> ". Its state: " + it.state())
                                        .orElse(""));
            }
            patiently(
                    call,
                    () -> {
                        sites.rejoin(address, active);
                        return true;
                    });
        }
        SiteStatus following = awaitFollowing(call, address);
        call.answer(
                following,
                out ->
                        out.println(
                                address
                                        + " is the standby of site '"
                                        + active.site()
                                        + "'. What it has given up is in the folder truncated/ of its store."));
    }

    /** A site that has just learned of the switch is silent or busy while it changes its role. */
    private static <T> T patiently(Invocation call, Supplier<T> request) {
        long begin = call.clock().nanoTime();
        while (true) {
            try {
                return request.get();
            } catch (MqException e) {
                boolean isFinal =
                        e instanceof BrokerRefusedException it
                                && it.code() != ResponseCode.SYSTEM_BUSY;
                if (isFinal || call.clock().nanoTime() - begin > ROLE_CHANGE.toNanos()) {
                    throw e;
                }
            }
            call.pause(PAUSE.toNanos());
        }
    }

    private static boolean isFollowing(SiteStatus status) {
        return status.following().filter(SiteStatus.Following::isConnected).isPresent();
    }

    private static SiteStatus awaitFollowing(Invocation call, String address) {
        long begin = call.clock().nanoTime();
        String problem = "";
        while (call.clock().nanoTime() - begin < PATIENCE.toNanos()) {
            try {
                SiteStatus status = call.admin().sites().status(address);
                if (isFollowing(status)) {
                    return status;
                }
                problem =
                        status.following()
                                .map(SiteStatus.Following::state)
                                .orElse("it is still active");
            } catch (MqException e) { // it opens its store again
                problem = e.getMessage();
            }
            call.pause(PAUSE.toNanos());
        }
        throw new CommandFailed(
                "'" + address + "' does not follow yet, and keeps trying: " + problem);
    }
}
