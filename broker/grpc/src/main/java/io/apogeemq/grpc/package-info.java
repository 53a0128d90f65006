/** The gateway for RocketMQ 5's SDKs: it turns their gRPC calls into remoting requests. */
package io.apogeemq.grpc;
