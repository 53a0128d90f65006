package io.apogeemq.simulation;

import java.util.List;

/**
 * A fault of a node that stays alive.
 *
 * @param strength milliseconds, or the percentage of lost packets
 * @param direction of the packets that a fault of the network strikes
 * @param leads whether the node leads the controllers when it begins
 */
record NodeSickness(Fault fault, int strength, Direction direction, boolean leads) {

    /** With the range of its strengths. */
    enum Fault {
        HUNG_DISK(0, 0),
        /** Writes still reach the page cache, and sends wait for the flush. */
        HUNG_FLUSH(0, 0),
        SLOW_DISK(100, 1000),
        /** Writes still reach the page cache at once. */
        SLOW_FLUSH(100, 1000),
        /** From the other nodes, but not from clients. */
        CUT_OFF(0, 0),
        BROKEN_LINK(0, 0),
        DELAY(100, 600),
        LOSS(5, 30),
        /** It stands still for half of the time. */
        STUTTER(300, 2500);

        private final int weakest;
        private final int strongest;

        Fault(int weakest, int strongest) {
            this.weakest = weakest;
            this.strongest = strongest;
        }
    }

    enum Direction {
        IN,
        OUT,
        BOTH
    }

    /** Consecutive seeds have the faults in turn. */
    static NodeSickness draw(Timeline time) {
        Fault fault = Fault.values()[Math.floorMod(time.seed(), Fault.values().length)];
        return new NodeSickness(
                fault,
                fault.weakest + (int) time.upTo(1L + fault.strongest - fault.weakest),
                time.anyOf(List.of(Direction.values())),
                time.oneIn(2));
    }

    long nanos() {
        return strength * Timeline.MILLISECOND;
    }

    int promisedP99Millis() {
        return fault == Fault.LOSS ? 300 : 100;
    }
}
