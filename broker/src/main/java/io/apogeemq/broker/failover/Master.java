package io.apogeemq.broker.failover;

/**
 * The master that a slave follows.
 *
 * @param address for clients
 * @param epoch number of its term; 0 if its configuration makes it the master
 * @param forcedEpoch logs that have not reached this epoch give up confirmed messages that the master
 *     lacks; 0: none do
 */
public record Master(String address, int epoch, int forcedEpoch) {
    /** A master without a controller. */
    public static Master configured(String address) {
        return new Master(address, 0, 0);
    }
}
