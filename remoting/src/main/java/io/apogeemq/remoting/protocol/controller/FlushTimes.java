package io.apogeemq.remoting.protocol.controller;

/**
 * How long a broker's recent flushes of up to 1 MiB took; 0 if that is not known.
 *
 * @param fastestMillis a disk is only slow if even this is
 * @param lastMillis a disk is only fast if this is
 */
public record FlushTimes(long fastestMillis, long lastMillis) {
    public static final FlushTimes UNKNOWN = new FlushTimes(0, 0);
}
