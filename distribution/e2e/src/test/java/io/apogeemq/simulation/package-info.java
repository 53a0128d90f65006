/**
 * A cluster in one process, decided by one seed: the real brokers and controllers, with simulated time,
 * threads, network and disks. Only Raft and the name server are replaced by their contracts.
 *
 * <p>Begin at {@code Scenario}. {@code Faults} has what goes wrong, {@code Promises} what must hold.
 * {@code GrowthScenario} runs plans of growth on several broker names instead.
 * {@code MishapScenario} strikes the copies of two sites and an archive, and its {@code Ledger} judges.
 *
 * <p>Threads: one task runs at a time, so nothing here needs a lock.
 */
package io.apogeemq.simulation;
