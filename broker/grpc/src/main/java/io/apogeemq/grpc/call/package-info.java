/**
 * What all RPCs are built on. A connection ({@link io.apogeemq.grpc.call.Peer}) carries clients, and
 * their calls. A handler gets a {@link io.apogeemq.grpc.call.Call}, through which it asks brokers in the
 * client's name; {@link io.apogeemq.grpc.call.Rpcs} binds handlers to gRPC.
 *
 * <p>Threads: all of it is confined to the io thread of its connection.
 */
package io.apogeemq.grpc.call;
