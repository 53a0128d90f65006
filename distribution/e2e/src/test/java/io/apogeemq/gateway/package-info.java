/** The gRPC gateway in front of real brokers, all in this process, called through the generated stubs. */
package io.apogeemq.gateway;
