/**
 * What consumers do: ReceiveMessage, which is a pop, and the calls that end or change the lease of a
 * message. Masters hold all leases; the gateway remembers none.
 */
package io.apogeemq.grpc.receive;
