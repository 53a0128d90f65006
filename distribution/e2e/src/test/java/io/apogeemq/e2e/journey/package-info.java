/**
 * Journeys: lists of steps on one cluster of real nodes, under the traffic of real clients. {@link
 * io.apogeemq.e2e.journey.Journey} marks such a test class, and {@link
 * io.apogeemq.e2e.journey.BusyCluster} is its cluster.
 *
 * <p>See docs/internals/testing.md.
 */
package io.apogeemq.e2e.journey;
