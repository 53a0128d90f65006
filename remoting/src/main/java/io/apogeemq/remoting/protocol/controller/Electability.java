package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.json.WireEnum;

/** Whether a member is ready to take over from its master, or why not. */
public enum Electability implements WireEnum.Renamed {
    /** RocketMQ's controller does not say. */
    UNKNOWN("the controller does not say"),
    ELECTABLE("it can lead"),
    DOWN("it is down, or does not reach the controller"),
    NOT_IN_SYNC("it is not in the in-sync set, so it may lack messages"),
    /** This and the next are said only of members of the in-sync set. */
    CATCHING_UP("it is starting, or has yet to catch up with a master's log and tables"),
    LEAVING("it is stopping, or its disk has failed");

    private final String text;

    Electability(String text) {
        this.text = text;
    }

    /** The constant with this name, or {@link #UNKNOWN}. */
    public static Electability named(String name) {
        return WireEnum.constantOr(name, UNKNOWN);
    }

    @Override
    public String wireName() {
        return this == UNKNOWN ? "" : name();
    }

    /** Whether the controller has said that the member can't lead. */
    public boolean isRuledOut() {
        return this != ELECTABLE && this != UNKNOWN;
    }

    /** For operators. */
    public String text() {
        return text;
    }
}
