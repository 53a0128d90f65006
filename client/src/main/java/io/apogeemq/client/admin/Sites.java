package io.apogeemq.client.admin;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import java.util.List;

/**
 * Operations on the two sites of a replica set. Each goes to the master of a site. Threads and errors: see {@link
 * AdminClient}.
 */
public final class Sites {
    private final AdminCalls calls;

    Sites(AdminCalls calls) {
        this.calls = calls;
    }

    /** Whether a master is a standby, and how far it or its standby is. */
    public SiteStatus status(String brokerAddress) {
        return calls.ask(
                        "the site of broker '" + brokerAddress + "'",
                        brokerAddress,
                        RequestCode.GET_SITE_STATUS)
                .as(SiteStatus.class);
    }

    /**
     * Takes the next step of a promotion. Repeat it until the answer is no longer a standby's.
     *
     * @param isForced promotes also if the other site does not answer, and gives up what only that has
     */
    public SiteStatus promote(String brokerAddress, boolean isForced) {
        return calls.ask(
                        "the promotion of standby '" + brokerAddress + "'",
                        brokerAddress,
                        RequestCode.PROMOTE_STANDBY,
                        out -> out.put("force", isForced))
                .as(SiteStatus.class);
    }

    /** The broker names of the cluster at the other site. Empty if this master can't learn them. */
    public List<String> brokerNamesOfOtherSite(String brokerAddress) {
        String names =
                calls.ask(
                                "the other site of broker '" + brokerAddress + "'",
                                brokerAddress,
                                RequestCode.GET_SITE_STATUS,
                                out -> out.put(SiteStatus.NAMES_FIELD, true))
                        .fields()
                        .stringOr(SiteStatus.NAMES_FIELD, "");
        return names.isEmpty() ? List.of() : List.of(names.split(";"));
    }

    /** Tells an active master to neither miss nor fence the other site, until a standby follows it again. */
    public void forgetStandby(String brokerAddress) {
        calls.ask(
                "forgetting the standby of broker '" + brokerAddress + "'",
                brokerAddress,
                RequestCode.FORGET_STANDBY);
    }

    /** Makes a master the standby of the active site. It truncates what that site lacks, and so do its slaves. */
    public void rejoin(String brokerAddress, SiteStatus active) {
        calls.ask(
                "the rejoining of broker '" + brokerAddress + "'",
                brokerAddress,
                RequestCode.REJOIN_AS_STANDBY,
                SiteSwitch.to(
                                SiteSwitch.Step.REJOINED,
                                active.site(),
                                active.nameServers(),
                                List.of())
                        .after(active.lastSwitch())
                        .toJson());
    }
}
