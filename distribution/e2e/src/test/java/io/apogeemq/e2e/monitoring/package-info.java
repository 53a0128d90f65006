/** Metrics, probes, dashboard and alert rules, checked with a real Prometheus and its promtool. */
package io.apogeemq.e2e.monitoring;
