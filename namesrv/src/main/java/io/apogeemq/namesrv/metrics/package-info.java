/**
 * The metrics of name server and controller, in the model of the Prometheus client. They are
 * measured when they are asked for.
 *
 * <p>Doors: {@link io.apogeemq.namesrv.metrics.NamesrvMetrics} and {@link
 * io.apogeemq.namesrv.metrics.ControllerMetrics}. The metrics of a process use {@link io.apogeemq.namesrv.metrics.Families}.
 *
 * <p>Threads: that of a scrape.
 */
package io.apogeemq.namesrv.metrics;
