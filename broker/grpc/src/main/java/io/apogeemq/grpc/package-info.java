/**
 * The gateway for RocketMQ 5's SDKs: it turns their gRPC calls into remoting requests to the masters of
 * the whole cluster. It stores nothing and decides no rights, so any broker can serve any call.
 *
 * <p>Door: {@link io.apogeemq.grpc.Gateway}. {@code GatewayServer} lists the RPCs with their handlers.
 *
 * <p>Threads: a gRPC connection, its calls and its connections to masters share one io thread.
 */
package io.apogeemq.grpc;
