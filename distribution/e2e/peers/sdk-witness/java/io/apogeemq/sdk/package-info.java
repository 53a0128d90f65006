/**
 * A program that uses RocketMQ's Java SDK for gRPC the way an application does, and says what it saw.
 * It is compiled unchanged against every supported release of the SDK, and runs in a process of its
 * own, because the SDK has classes with the same names as the gateway.
 *
 * <p>Door: {@link io.apogeemq.sdk.Witness}. Each scenario runs on a thread of its own.
 */
package io.apogeemq.sdk;
