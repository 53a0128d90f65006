package io.apogeemq.broker.standby;

import static io.apogeemq.broker.feature.Roles.FOLLOWED;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.remoting.code.RequestCode.FORGET_STANDBY;
import static io.apogeemq.remoting.code.RequestCode.GET_SITE_STATUS;
import static io.apogeemq.remoting.code.RequestCode.HAND_OVER_SITE;
import static io.apogeemq.remoting.code.RequestCode.PROMOTE_STANDBY;
import static io.apogeemq.remoting.code.RequestCode.REJOIN_AS_STANDBY;

import io.apogeemq.broker.access.AccessFeature;
import io.apogeemq.broker.archive.ArchiveFeature;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.replication.FollowerFeature;
import io.apogeemq.broker.replication.ReplicationFeature;
import io.apogeemq.broker.replication.Standbys;
import io.apogeemq.broker.site.Site;
import io.apogeemq.broker.site.SiteChanges;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import io.apogeemq.remoting.protocol.replica.SiteSwitch.Step;
import io.apogeemq.remoting.server.Reply;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows operators the two sites of a replica set, and switches them. */
public final class StandbyFeature {
    private static final Logger log = LoggerFactory.getLogger(StandbyFeature.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final FeatureHost host;
    private final Site site;
    private final SiteFence fence;
    private final ActiveSite active;
    private final AccessFeature access;
    private final Confirmations confirmations;
    private final Standbys standbys;
    private final SiteChanges changes;
    private final Optional<StandbyWatch> watch;
    private final Optional<Promotion> promotion;

    /** @param isIncomplete whether the store is new, or was cut, and has not caught up since */
    public StandbyFeature(
            Core core,
            Site site,
            SiteFence fence,
            AccessFeature access,
            ArchiveFeature archive,
            ReplicationFeature replication,
            FollowerFeature following,
            BooleanSupplier isIncomplete,
            SiteChanges changes) {
        this.host = core.host();
        this.site = site;
        this.access = access;
        this.confirmations = core.state().confirmations();
        this.standbys = replication.replicas().standbys();
        this.changes = changes;
        this.fence = fence;
        this.active = new ActiveSite(host, site);
        this.watch =
                following
                        .follower()
                        .filter(it -> site.isStandby())
                        .map(
                                it ->
                                        new StandbyWatch(
                                                host,
                                                it,
                                                active,
                                                access,
                                                archive::problems,
                                                isIncomplete));
        this.promotion =
                watch.map(
                        it ->
                                new Promotion(
                                        host,
                                        site,
                                        active,
                                        it,
                                        following::hasTables,
                                        archive::mayLackArchived,
                                        changes));
        watch.ifPresent(it -> host.every(CHECK_INTERVAL, "standby-check", it::check, host.admin()));
        core.stats().addStatusRows(this::rows);
        fence.watch(standbys);
        core.stats().addStatusRows(() -> fence.rows(standbys));

        host.serve(
                GET_SITE_STATUS, this::show, Permission.cluster(GET).orServer(), ADMIN, FOLLOWED);
        host.serve(HAND_OVER_SITE, this::handOver, Permission.SERVER, ADMIN, MASTER);
        host.serve(PROMOTE_STANDBY, this::promote, Permission.cluster(UPDATE), ADMIN, FOLLOWED);
        host.serve(REJOIN_AS_STANDBY, this::rejoin, Permission.cluster(UPDATE), ADMIN, FOLLOWED);
        host.serve(FORGET_STANDBY, this::forget, Permission.cluster(UPDATE), ADMIN, MASTER);
    }

    /** May wait for the disk. */
    public SiteStatus status() {
        return new SiteStatus(
                site.name(),
                host.nameServers(),
                host.store().offsets().max(),
                site.lastSwitch(),
                watch.map(StandbyWatch::status),
                standbys.status());
    }

    private void show(RemotingCommand request, Reply reply) {
        requireMasterOfSite();
        Optional<Boolean> isEqual = access.digest().answer(request, reply.rights());
        if (request.fields().booleanOr(SiteStatus.NAMES_FIELD, false)) {
            String names = String.join(";", active.brokerNames());
            reply.succeed(out -> out.put(SiteStatus.NAMES_FIELD, names), status().toJson());
        } else if (isEqual.isEmpty()) {
            reply.succeedWith(status());
        } else {
            reply.succeed(
                    out -> out.put(StandbyWatch.EQUAL_FIELD, isEqual.get()), status().toJson());
        }
    }

    private void promote(RemotingCommand request, Reply reply) {
        requireMasterOfSite();
        promotion.ifPresent(it -> it.advance(request.fields().booleanOr("force", false)));
        if (host.isMaster() && !site.isActive()) {
            throw RequestRefused.invalid("this site is handing over, try again in a moment");
        }
        reply.succeedWith(status());
    }

    private void handOver(RemotingCommand request, Reply reply) {
        SiteSwitch step = read(request, Step.HANDED_OVER);
        if (step.step() == Step.REPLACED) {
            reply.succeed(CommandHeader.EMPTY, new byte[0]);
            fence.giveWay(step);
            return;
        }
        confirmations.requireReplicas();
        resign(step, reply);
    }

    private void forget(RemotingCommand request, Reply reply) {
        if (!standbys.status().isEmpty()) {
            throw RequestRefused.invalid("a standby is connected to this master: stop it first");
        }
        confirmations.requireReplicas();
        site.forgetStandby();
        confirmations.answer(reply);
    }

    private void rejoin(RemotingCommand request, Reply reply) {
        requireMasterOfSite();
        SiteSwitch step = read(request, Step.REJOINED);
        if (watch.isEmpty()) {
            resign(step, reply);
            return;
        }
        if (!watch.get().status().isConnected()) { // or the consent would outlast its cause
            site.record(step);
        }
        reply.succeed(CommandHeader.EMPTY, new byte[0]);
    }

    private void resign(SiteSwitch step, Reply reply) {
        if (site.isActive()) {
            site.record(step);
            log.warn("this site becomes a standby step={} activeSite={}", step.step(), step.site());
        } else if (site.lastSwitch().step() == Step.REPLACED) {
            throw RequestRefused.busy("this site is becoming a standby, try again in a moment");
        }
        var confirmed = confirmations.confirm();
        Confirmations.answer(confirmed, reply, new byte[0]);
        confirmed.whenComplete((warning, failure) -> changes.resign());
    }

    private SiteSwitch read(RemotingCommand request, Step expected) {
        var body = WireJson.object(request.bodyBytes());
        if (!body.stringOr("step", "").equals(expected.name())) {
            throw RequestRefused.invalid("this request takes only the step '" + expected + "'");
        }
        SiteSwitch step = SiteSwitch.read(body);
        Standbys.requireOtherName(site, step.site());
        return step;
    }

    /** A demoted master has the id 0 too. */
    private void requireMasterOfSite() {
        if (!host.isMaster() && !site.isStandby()) {
            throw RequestRefused.invalid("this broker is a slave: ask the master of its site");
        }
    }

    private Map<String, String> rows() {
        return watch.map(StandbyWatch::status)
                .map(
                        it ->
                                Map.of(
                                        StatusKeys.STANDBY_OF,
                                        String.join(";", site.otherNameServers()),
                                        StatusKeys.STANDBY_CONNECTED,
                                        Boolean.toString(it.isConnected()),
                                        StatusKeys.STANDBY_HANDED_OVER,
                                        Boolean.toString(site.lastSwitch().isHandedTo(site.name())),
                                        StatusKeys.STANDBY_REPLACED,
                                        Boolean.toString(site.isReplaced()),
                                        StatusKeys.STANDBY_LAG_SECONDS,
                                        String.format(
                                                Locale.ROOT, "%.3f", it.millisBehind() / 1000.0),
                                        StatusKeys.STANDBY_PROBLEMS,
                                        String.join("; ", it.problems())))
                .orElse(Map.of());
    }
}
