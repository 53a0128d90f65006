package io.apogeemq.compare.method;

/** How fast a round goes. */
public enum Pace {
    /** Faster than the scenario's rate, at which code would take many minutes to become hot. */
    HURRIED,
    /** As the scenario says. */
    REGULAR
}
