/**
 * Where a request goes: the routes of topics, shared by all clients, the choice of a broker and queue
 * in them, and each client's connections to brokers.
 */
package io.apogeemq.grpc.cluster;
