package io.apogeemq.compare.method;

/** How fast a round goes. A turn has its rounds in this order, so the fast ones warm up the slow. */
public enum Pace {
    /** As fast as it goes for a minute, and without a warm-up. A plan has no other pace beside it. */
    COLD("the first minute"),
    /** Faster than the scenario's rate, at which code would take many minutes to become hot. */
    HURRIED("the warm-up"),
    /** Tries several rates, to find the highest at which the latency stays low. */
    HIGHEST("the highest rate"),
    /** Nothing is sent. */
    IDLE("idle time"),
    /** A second and higher fixed rate. */
    HEAVY("the higher rate"),
    /** As the scenario says. */
    REGULAR("the regular load"),
    /** More is offered than the servers can take. */
    OVERLOAD("overload");

    private final String title;

    Pace(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }
}
