/**
 * The metrics of name server and controller, in the model of the Prometheus client. They are
 * measured when they are asked for.
 *
 * <p>Doors: {@link io.apogeemq.namesrv.metrics.NamesrvMetrics} and {@link
 * io.apogeemq.namesrv.metrics.ControllerMetrics}.
 *
 * <p>Threads: that of a scrape.
 */
package io.apogeemq.namesrv.metrics;
