/**
 * The HTTP port of a server process: {@code /metrics}, {@code /healthz} and {@code /readyz}.
 *
 * <p>Door: {@link io.apogeemq.monitoring.MonitoringPort}, which the server programs open first and
 * close last.
 *
 * <p>Threads: probes run on {@code monitoring}, scrapes on {@code monitoring-stream}.
 */
package io.apogeemq.monitoring;
