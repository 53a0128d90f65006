package io.apogeemq.remoting.protocol.replica;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.util.Comparator;
import java.util.List;

/**
 * The latest change of the site that takes the messages of a replica set. It is the only row of the
 * table {@code sites}, and the body of HAND_OVER_SITE (30301) and REJOIN_AS_STANDBY (30304).
 *
 * @param site the name of the site that is active, or is meant to be
 * @param nameServers of that site
 * @param formerNameServers of the site that hands over
 * @param logEnd where the log of the promoted broker ended
 * @param completeMillis the promoted broker had all that was confirmed before this time; 0: nothing
 * @param rank orders promotions without a clock: it is above {@code logEnd}, and above the rank of each switch that
 *     the promoted broker knew. The other steps pass it on
 */
public record SiteSwitch(
        Step step,
        String site,
        List<String> nameServers,
        List<String> formerNameServers,
        long logEnd,
        long completeMillis,
        long rank)
        implements JsonBody {
    public static final SiteSwitch NONE = to(Step.NONE, "", List.of(), List.of());

    /** A site that hands over and is then forced has the rank of the other one, and comes after it. */
    private static final Comparator<SiteSwitch> ORDER =
            Comparator.comparingLong(SiteSwitch::rank)
                    .thenComparing(SiteSwitch::step)
                    .thenComparing(SiteSwitch::site);

    /** What has happened. The names are stored. */
    public enum Step {
        /** The sites have never been switched. */
        NONE,
        /** The active site has stopped for its standby, which is not promoted yet. */
        HANDED_OVER,
        /** The standby was promoted with the whole log. */
        TAKEN_OVER,
        /** The standby was promoted without a hand-over. */
        FORCED,
        /** An operator has made a site the standby, and given up what the active one lacks. */
        REJOINED,
        /**
         * An active site has learned of a later promotion of the other one. It is stored as a marked HANDED_OVER.
         */
        REPLACED
    }

    public SiteSwitch {
        requireNonNull(step, "step");
        requireNonNull(site, "site");
        nameServers = List.copyOf(nameServers);
        formerNameServers = List.copyOf(formerNameServers);
        rank = Math.max(rank, promotes(step) ? logEnd + 1 : 0);
    }

    /** A switch that knows no earlier one. */
    public SiteSwitch(
            Step step,
            String site,
            List<String> nameServers,
            List<String> formerNameServers,
            long logEnd,
            long completeMillis) {
        this(step, site, nameServers, formerNameServers, logEnd, completeMillis, 0);
    }

    /** A step that promotes nobody. */
    public static SiteSwitch to(
            Step step, String site, List<String> nameServers, List<String> formerNameServers) {
        return new SiteSwitch(step, site, nameServers, formerNameServers, 0, 0);
    }

    public boolean isHandedTo(String name) {
        return step == Step.HANDED_OVER && site.equals(name);
    }

    public boolean isPromotion() {
        return promotes(step);
    }

    /** Of two active sites, the one with the later switch stays active. */
    public boolean isLaterThan(SiteSwitch other) {
        return ORDER.compare(this, other) > 0;
    }

    /** This switch, ranked as the successor of another one. */
    public SiteSwitch after(SiteSwitch last) {
        return rankedAtLeast(isPromotion() ? last.rank + 1 : last.rank);
    }

    /** What the other site notes when it learns of this promotion. */
    public SiteSwitch forReplacedSite(List<String> activeNameServers) {
        return to(Step.REPLACED, site, activeNameServers, formerNameServers).after(this);
    }

    private SiteSwitch rankedAtLeast(long least) {
        return new SiteSwitch(
                step,
                site,
                nameServers,
                formerNameServers,
                logEnd,
                completeMillis,
                Math.max(rank, least));
    }

    private static boolean promotes(Step step) {
        return step == Step.TAKEN_OVER || step == Step.FORCED;
    }

    public static SiteSwitch read(JsonObject in) {
        Step step = Step.valueOf(in.requireString("step"));
        return new SiteSwitch(
                step == Step.HANDED_OVER && in.booleanOr("replaced", false) ? Step.REPLACED : step,
                in.requireString("site"),
                in.arrayOrEmpty("nameServers").toStrings(),
                in.arrayOrEmpty("formerNameServers").toStrings(),
                in.longOr("logEnd", 0),
                in.longOr("completeMillis", 0),
                in.longOr("rank", 0));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("step", (step == Step.REPLACED ? Step.HANDED_OVER : step).name())
                .member("replaced", step == Step.REPLACED)
                .member("site", site)
                .strings("nameServers", nameServers)
                .strings("formerNameServers", formerNameServers)
                .member("logEnd", logEnd)
                .member("completeMillis", completeMillis)
                .member("rank", rank)
                .endObject();
    }
}
