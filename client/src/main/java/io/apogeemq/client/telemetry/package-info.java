/**
 * Metrics and spans of producers and consumers. Pass {@link io.apogeemq.client.telemetry.MicrometerMetrics} or {@link
 * io.apogeemq.client.telemetry.OpenTelemetrySpans} to {@code telemetry(...)} of a builder.
 *
 * <p>The application brings the library. Only these two classes name it, so the client runs without.
 *
 * <p>Threads: those that send, poll and listen, and io threads for outcomes.
 */
package io.apogeemq.client.telemetry;
