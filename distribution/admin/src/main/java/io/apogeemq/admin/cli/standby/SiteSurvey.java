package io.apogeemq.admin.cli.standby;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Sites;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Whether a site could take over a whole cluster. Its NameServers alone can't tell, because they don't list a standby
 * that is down. Immutable.
 *
 * @param missing the broker names that have no master at this site
 * @param statuses of the masters
 */
record SiteSurvey(
        List<BrokerNode> masters, List<String> missing, List<Asked<SiteStatus>> statuses) {

    /** @param sites with the patience for a broker that asks the other site */
    static SiteSurvey of(Invocation call, Sites sites, String cluster) {
        List<BrokerNode> brokers = call.admin().cluster().brokers(cluster);
        List<BrokerNode> masters = brokers.stream().filter(BrokerNode::isMaster).toList();
        List<Asked<SiteStatus>> statuses =
                masters.stream()
                        .map(BrokerNode::address)
                        .map(it -> Asked.of(it, () -> call.admin().sites().status(it)))
                        .toList();
        Set<String> names = new TreeSet<>();
        statuses.stream()
                .filter(it -> it.answer().filter(SiteSurvey::knowsOtherSite).isPresent())
                .findFirst()
                .flatMap(it -> it.then(() -> sites.brokerNamesOfOtherSite(it.server())).answer())
                .ifPresent(names::addAll);
        if (names.isEmpty()) {
            call.warn(
                    "The other site does not list its brokers. Check that each broker name is switched.");
        }
        // These may be retired, so they count only if the other site may have forgotten some.
        if (names.isEmpty() || call.arguments().has("force")) {
            call.snapshot()
                    .gone()
                    .names()
                    .filter(it -> it.cluster().equals(cluster))
                    .forEach(it -> names.add(it.brokerName()));
        }
        brokers.forEach(it -> names.add(it.brokerName()));
        masters.forEach(it -> names.remove(it.brokerName()));
        return new SiteSurvey(masters, List.copyOf(names), statuses);
    }

    /** What would leave a planned switch half done. A switch that has begun is better continued, and has none. */
    List<String> obstacles() {
        List<String> all = new ArrayList<>();
        if (masters.size() + missing.size() > 1
                && statuses.stream()
                        .flatMap(it -> it.answer().stream())
                        .noneMatch(SiteSurvey::hasBegun)) {
            missing.forEach(it -> all.add("broker '" + it + "' has no master at this site"));
            statuses.forEach(
                    it ->
                            obstacle(it)
                                    .ifPresent(
                                            why ->
                                                    all.add(
                                                            "standby '"
                                                                    + it.server()
                                                                    + "' is not ready: "
                                                                    + why)));
        }
        return all;
    }

    private static boolean knowsOtherSite(SiteStatus status) {
        return status.isStandby() || status.lastSwitch().isPromotion();
    }

    private static boolean hasBegun(SiteStatus status) {
        return status.isStandby()
                ? status.lastSwitch().isHandedTo(status.site())
                : status.lastSwitch().isPromotion();
    }

    private static Optional<String> obstacle(Asked<SiteStatus> asked) {
        return asked.answer().isEmpty()
                ? Optional.of(asked.problem())
                : asked.answer().flatMap(SiteStatus::following).flatMap(SiteSurvey::obstacle);
    }

    private static Optional<String> obstacle(SiteStatus.Following standby) {
        if (!standby.isConnected()) {
            return Optional.of(standby.state());
        }
        return standby.isFarBehind()
                ? Optional.of("it is still catching up")
                : standby.problems().stream().findFirst();
    }
}
