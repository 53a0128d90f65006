package io.apogeemq.namesrv.route;

/**
 * Decides from one turn of the {@link PeerWatch} to the next whether a node sends its clients to the others.
 *
 * <p>Threads: confined to {@code peers}.
 */
final class NodeFitness {
    /** Then it may be the last living node, from which consumers can still read. */
    private static final int CLOSED_TURNS = 60;

    /** Until then, what the others have said may be from before the trouble. */
    private static final int TURNS_TO_CONFIRM = 3;

    /** Clients that come back after this time know no other gateway, and poor service is better than none. */
    private static final int AWAY_TURNS = 10;

    /** A trouble that comes and goes sends clients away only once. */
    private static final int TURNS_TO_FORGET = 10;

    /** What is wrong with a node, worst first. */
    enum Trouble {
        CUT_OFF,
        /** Cut off since its start. It may be the first node of a cluster that starts, which tools must reach. */
        ALONE,
        STALLED,
        SICK,
        BROKEN_LINK,
        NONE
    }

    private Trouble trouble = Trouble.NONE;
    private int cutOffTurns;
    private int worseTurns; // than another node, without a break
    private int fitTurns;
    private int awayTurns; // since clients were sent away

    /** @param hasFitPeer whether another node says that it has no trouble */
    void turn(Trouble now, boolean hasFitPeer) {
        trouble = now;
        cutOffTurns = now == Trouble.CUT_OFF ? cutOffTurns + 1 : 0;
        if (now == Trouble.ALONE) {
            cutOffTurns = CLOSED_TURNS + 1;
        }
        worseTurns = now != Trouble.NONE && hasFitPeer ? worseTurns + 1 : 0;
        fitTurns = isUnfit() ? 0 : Math.min(TURNS_TO_FORGET, fitTurns + 1);
        if (fitTurns == TURNS_TO_FORGET) {
            awayTurns = 0;
        } else if (isUnfit() && canServePoorly()) {
            awayTurns++;
        }
    }

    /** That a node is sick, the controllers have confirmed already. */
    boolean isUnfit() {
        return cutOffTurns > 0 || worseTurns >= (trouble == Trouble.SICK ? 1 : TURNS_TO_CONFIRM);
    }

    private boolean canServePoorly() {
        return trouble == Trouble.SICK || trouble == Trouble.BROKEN_LINK;
    }

    boolean closesGateway() {
        return isUnfit()
                && cutOffTurns <= CLOSED_TURNS
                && (!canServePoorly() || awayTurns <= AWAY_TURNS);
    }

    ClientDismissal.When closesLookups() {
        if (cutOffTurns == 0) {
            return ClientDismissal.When.NEVER;
        }
        return cutOffTurns <= CLOSED_TURNS
                ? ClientDismissal.When.AT_ONCE
                : ClientDismissal.When.AFTER_ROUTE;
    }
}
