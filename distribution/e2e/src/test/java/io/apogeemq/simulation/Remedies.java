package io.apogeemq.simulation;

import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.simulation.Deployment.Topic;
import io.apogeemq.store.crash.SimulatedDisk;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An operator who brings a {@link Deployment} back to health. Where servers refuse to go on because their stores disagree,
 * the operator decides for one store. Without a fault that can cause this, the servers must recover by themselves.
 */
final class Remedies {
    /** A start may wait a minute for a repair, and so may each reader. */
    static final long PATIENCE = 200 * Timeline.SECOND;

    private static final Logger log = LoggerFactory.getLogger(Remedies.class);
    private static final long HESITATION = 8 * Timeline.SECOND;

    private final Timeline time;
    private final Deployment deployment;
    private final Copies copies;
    private final Ledger ledger;
    private final Traffic traffic;
    private final RoutedClient client;
    private boolean mayBeNeeded;

    private record Trouble(String text, Runnable remedy) {}

    Remedies(Deployment deployment, Copies copies, Ledger ledger, Traffic traffic) {
        this.time = deployment.time;
        this.deployment = deployment;
        this.copies = copies;
        this.ledger = ledger;
        this.traffic = traffic;
        this.client = deployment.client();
    }

    void mayBeNeeded() {
        mayBeNeeded = true;
    }

    /** Returns when all servers follow one master, which takes messages of all topics. */
    void heal() {
        long deadline = time.now() + 2 * PATIENCE; // a standby and its slave wait in turn

        long since = time.now();
        String last = "";
        for (Optional<Trouble> found = trouble(); found.isPresent(); found = trouble()) {
            Trouble trouble = found.get();
            time.check(time.now() < deadline, () -> "the cluster does not heal: " + trouble.text());
            if (!trouble.text().equals(last)) {
                last = trouble.text();
                since = time.now();
            } else if (mayBeNeeded && time.now() - since > HESITATION) {
                log.info("REMEDY {}", trouble.text());
                trouble.remedy().run();
                since = time.now();
            }
            time.sleep(Timeline.SECOND / 2);
        }
    }

    private Optional<Trouble> trouble() {
        return deployment.sites.stream()
                .flatMap(it -> troubleAt(it).stream())
                .findFirst()
                .or(() -> deployment.standby().flatMap(this::troubleWith))
                .or(
                        () ->
                                Stream.of(Topic.values())
                                                .allMatch(
                                                        it ->
                                                                traffic.send(it)
                                                                        || (create(it)
                                                                                && traffic.send(
                                                                                        it)))
                                        ? Optional.empty()
                                        : trouble("a send fails", () -> {}));
    }

    private static Optional<Trouble> trouble(String text, Runnable remedy) {
        return Optional.of(new Trouble(text, remedy));
    }

    private Optional<Trouble> troubleAt(Site site) {
        for (BrokerHost broker : site.brokers) {
            if (!broker.isRunning()) {
                return trouble(broker + " does not start", () -> replaceRefused(site, broker));
            }
        }
        if (status(site).isEmpty()) {
            return trouble("no master leads " + site.brokers, () -> elect(site));
        }
        for (BrokerHost slave : site.slaves()) {
            String state =
                    ask(slave, RequestCode.GET_BROKER_HA_STATUS)
                            .map(it -> HaStatus.fromJson(it).state())
                            .orElse("silent");
            if (state.contains("has copied nothing")) {
                return site.equals(deployment.active()) // the clients are at a fenced site
                        ? troubleWith(deployment.standby().orElseThrow())
                        : trouble(slave + " waits for its standby", () -> rejoin(site));
            }
            if (!state.equals("following")) {
                boolean refuses =
                        state.contains("lacks confirmed") || state.contains("none of our");
                return trouble(
                        slave + " does not follow: " + state,
                        refuses ? () -> empty(slave) : () -> {});
            }
        }
        return Optional.empty();
    }

    private Optional<Trouble> troubleWith(Site standby) {
        Optional<SiteStatus> here = status(deployment.active());
        Optional<SiteStatus> there = status(standby);
        if (here.isEmpty() || there.isEmpty()) {
            return trouble("a master is silent", () -> {});
        }
        if (here.get().following().isEmpty()) {
            return there.get().following().filter(it -> it.isConnected()).isPresent()
                    ? Optional.empty()
                    : trouble("the standby does not follow", () -> rejoin(standby));
        }
        if (there.get().following().isEmpty()) {
            moveClientsTo(standby);
        }
        Site longer = there.get().logEnd() >= here.get().logEnd() ? standby : deployment.active();
        return trouble("the clients' site is not active", () -> promote(longer, true));
    }

    /** As the manual says for a restored store, and for a site that stays although another has once replaced it. */
    void takeOverArchive() {
        adopt();
        deployment.run(deployment.active(), "archiveRelease");
        time.sleep(2 * Timeline.SECOND);
        adopt();
    }

    /** Brings back the archived messages that the master's store does not know. */
    private void adopt() {
        deployment.run(deployment.active(), "archiveAdopt --all");
    }

    private boolean create(Topic topic) {
        String retention =
                topic == Topic.PLAIN
                        ? ""
                        : " -a +retention=" + deployment.plan.retention(topic).toSeconds() + "s";
        if (!copies.objects().isEmpty()) {
            adopt();
        }
        return deployment.run(deployment.active(), "updateTopic -r 1 -w 1 -t " + topic + retention);
    }

    /** A start that only takes long is left alone. */
    private void replaceRefused(Site site, BrokerHost broker) {
        if (!broker.wasRefused()) {
            return;
        }
        if (broker == site.master()
                && !site.layout.isElected()
                && site.slaves().stream().anyMatch(BrokerHost::isRunning)) {
            site.promoteSlave();
        } else {
            empty(broker);
        }
    }

    /** An empty store can't know that consumers are ahead of it, so the guide has them restarted. */
    void empty(BrokerHost broker) {
        mayBeNeeded();
        ledger.blame(() -> broker.replaceDisk(new SimulatedDisk(time.random().nextLong())));
        if (broker == deployment.master()) {
            traffic.restartConsumer();
        }
    }

    /** Forgets the members that will not return, or else names the one with the most messages. */
    private void elect(Site site) {
        BrokerGroup group = site.controllers.group().orElse(null);
        if (group == null) {
            return;
        }
        BrokerHost best =
                Collections.max(site.brokers, Comparator.comparing(it -> copies.inLog(it).size()));
        ledger.keepOnly(best);
        Map<String, Long> newestIds = new HashMap<>();
        group.members().keySet().forEach(id -> newestIds.merge(group.address(id), id, Math::max));
        newestIds.keySet().retainAll(site.brokers.stream().map(BrokerHost::address).toList());
        for (long id : group.members().keySet()) {
            if (!newestIds.containsValue(id)) {
                tellController(site, "cleanBrokerMetadata -b " + id);
            }
        }
        tellController(site, "electMaster -b " + newestIds.get(best.address()));
    }

    private void tellController(Site site, String command) {
        String options =
                " -a %s -c %s -bn %s"
                        .formatted(
                                site.controllers.leaderAddress().orElseThrow(),
                                BrokerHost.CLUSTER,
                                BrokerHost.NAME);
        deployment.terminal(site).start(command + options, 0).endWithin(HESITATION);
    }

    void promote(Site site, boolean isForced) {
        if (deployment.run(site, isForced ? "standbyPromote --force" : "standbyPromote")) {

            moveClientsTo(site);
        } else {
            mayBeNeeded();
        }
    }

    private void moveClientsTo(Site site) {
        deployment.moveClientsTo(site);
        traffic.restartConsumer();
    }

    private void rejoin(Site site) {
        ledger.keepOnly(deployment.master());
        deployment
                .terminal(deployment.active())
                .start("standbyRejoin --discard -b " + site.master().address(), 0)
                .endWithin(HESITATION);
    }

    private Optional<SiteStatus> status(Site site) {
        return ask(site.master(), RequestCode.GET_SITE_STATUS)
                .map(body -> WireJson.read(body, SiteStatus.class));
    }

    private Optional<byte[]> ask(BrokerHost broker, int code) {
        return client.call(broker.address(), code, CommandHeader.EMPTY)
                .filter(RoutedClient::isSuccess)
                .map(RemotingCommand::bodyBytes);
    }
}
