package io.apogeemq.remoting.server;

import io.apogeemq.common.access.Action;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.FailingTasks;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.inspect.Refused;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import io.apogeemq.remoting.vitals.ProcessWatch;
import io.apogeemq.remoting.vitals.RecentReports;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How a server fares: GET_VITALS (30123). A broker also answers for the gateways that send it REPORT_GATEWAY (30124), since they know no users.
 *
 * <p>Threads: any that may block on the disk.
 */
public final class VitalsRequests {
    public static final Permission PERMISSION = Permission.cluster(Action.GET);

    private static final int MAX_GATEWAYS = 64;

    private final ProcessWatch process;
    private final Supplier<Health> health;
    private final Supplier<Optional<FailingTasks>> tasks;
    private final RecentReports<Vitals.Gateway> gateways;

    /** @param tasks of the server's store, if it has one */
    public VitalsRequests(
            ProcessWatch process,
            Clock clock,
            Supplier<Health> health,
            Supplier<Optional<FailingTasks>> tasks) {
        this.process = process;
        this.health = health;
        this.tasks = tasks;
        this.gateways = new RecentReports<>(clock, MAX_GATEWAYS, Duration.ofDays(1));
    }

    /** Handles GET_VITALS. */
    public void show(RemotingCommand request, Reply reply) {
        Health now = health.get();
        Rights rights = reply.rights();
        Vitals own = process.vitals(now.isAlive(), now.isReady(), now.reason(), tasks.get());
        reply.succeedWith(
                new Vitals.Report(
                        shown(own, rights),
                        gateways.all().stream()
                                .map(it -> shown(it.report(), it.ageMillis(), rights))
                                .toList()));
    }

    /** Handles REPORT_GATEWAY. */
    public void takeReport(RemotingCommand request, Reply reply) {
        if (request.body().readableBytes() > Vitals.Gateway.MAX_BYTES) {
            throw RequestRefused.invalid(
                    "the report of a gateway has at most " + Vitals.Gateway.MAX_BYTES + " bytes");
        }
        Vitals.Gateway told = WireJson.object(request.bodyBytes()).as(Vitals.Gateway.class);
        String host = reply.connection().remoteAddress().getHostString();
        gateways.put(
                told.vitals().process(),
                new Vitals.Gateway(host, told.port(), told.stopped(), 0, told.vitals()));
        reply.succeed();
    }

    private static Vitals.Gateway shown(Vitals.Gateway gateway, long silentMillis, Rights rights) {
        return new Vitals.Gateway(
                gateway.host(),
                gateway.port(),
                gateway.stopped(),
                silentMillis,
                shown(gateway.vitals(), rights));
    }

    private static Vitals shown(Vitals vitals, Rights rights) {
        return vitals.withRefusals(
                vitals.refusals().stream().map(it -> shown(it, rights)).toList());
    }

    /** Of the refusals of others, a user sees only the names that it may use itself. */
    private static Refused shown(Refused row, Rights rights) {
        Refused.Subject of = row.subject();
        if (rights.isOrOversees(of.user())) {
            return row;
        }
        return new Refused(
                of.naming(
                        mayKnow(of.topic(), rights) ? of.topic() : "",
                        rights.mayJoin(of.group()) ? of.group() : "",
                        ""),
                "",
                "",
                row.count(),
                row.spanMillis(),
                row.quietMillis());
    }

    /** Any user may wait at a light queue that does not exist yet, so that right proves nothing. */
    private static boolean mayKnow(String topic, Rights rights) {
        return rights.mayUse(topic, Rights.PUB)
                || (rights.mayRead(topic) && !LightQueueName.isLight(topic));
    }
}
