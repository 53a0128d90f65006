package io.apogeemq.broker.pop;

/** Spreads the pops of one group over the choices that they have. Any thread: a lost update only shifts the pattern. */
record Turns(Turn queue, Turn retriesFirst, Turn byUrgency, Turn retriesAhead) {
    Turns() {
        this(new Turn(), new Turn(), new Turn(), new Turn());
    }

    static final class Turn {
        private int taken;

        /** @param isRepeat whether the last pop looks again, which takes no new turn */
        int next(int choices, boolean isRepeat) {
            return Math.floorMod(isRepeat ? taken - 1 : taken++, choices);
        }

        /** Picks a percentage of the pops, evenly spread. */
        boolean isAmong(int percent, boolean isRepeat) {
            return (next(100, isRepeat) + 1) * percent % 100 < percent;
        }
    }
}
