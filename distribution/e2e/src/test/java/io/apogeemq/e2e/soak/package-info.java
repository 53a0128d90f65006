/**
 * Hours of traffic while servers, connections, groups and topics come and go ({@code -Pnightly}).
 *
 * <p>{@link io.apogeemq.e2e.soak.SoakIT} alternates between rounds of random {@link
 * io.apogeemq.e2e.soak.Faults} and quiet times. {@link io.apogeemq.e2e.soak.Traffic} sends and
 * consumes all the while, and {@link io.apogeemq.e2e.soak.Deliveries} checks every single delivery.
 */
package io.apogeemq.e2e.soak;
