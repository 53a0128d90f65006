package io.apogeemq.broker.counters;

/** Average rates per second over the last ten seconds, minute and ten minutes. */
public record Rates(double tenSeconds, double minute, double tenMinutes) {
    /** The sum of both. */
    public Rates plus(Rates other) {
        return new Rates(
                tenSeconds + other.tenSeconds,
                minute + other.minute,
                tenMinutes + other.tenMinutes);
    }

    /** Three numbers separated by spaces, as tools expect. */
    public String text() {
        return tenSeconds + " " + minute + " " + tenMinutes;
    }
}
