/**
 * Serves clients with an old route, in a replica set whose lead moves as planned. Apache's clients
 * keep a route for 30 s, whatever a broker answers. So a broker that does not lead passes their
 * requests on to the master. {@link io.apogeemq.broker.relay.Relay} outlasts the roles of a broker,
 * and {@link io.apogeemq.broker.relay.RelayFeature} stands before the handlers of one role.
 *
 * <p>Threads: io, and {@code role} when a role ends.
 */
package io.apogeemq.broker.relay;
