/**
 * The listening socket. It loads no class of gRPC, so it can be opened at once, and connections wait in its
 * backlog until gRPC is ready for them.
 */
package io.apogeemq.grpc.port;
