/**
 * {@code mqadmin bench}: a load generator for any broker that speaks the protocol, so that two
 * brokers can be compared.
 *
 * <p>A load runs in one of two ways: {@code raw} sends pre-encoded frames over blocking sockets
 * with minimal overhead; {@code client} uses our client library like an application. At a fixed
 * rate, latency is measured from the scheduled time of a request to avoid coordinated omission. The
 * CPU time of a local broker is read from {@code /proc}.
 *
 * <p>Entry point: {@link io.apogeemq.admin.cli.bench.BenchCommand}.
 */
package io.apogeemq.admin.cli.bench;
