package io.apogeemq.broker.failover;

/**
 * The master that a slave follows.
 *
 * @param address for clients
 * @param epoch number of its term; 0 if its configuration makes it the master
 */
public record Master(String address, int epoch) {}
