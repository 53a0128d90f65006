/**
 * Reports what the other features count, in the model of the Prometheus client. It is the only
 * package of the broker that uses that library, and loads it with the first scrape.
 *
 * <p>Door: {@link io.apogeemq.broker.metrics.BrokerMetrics}. Runs on the thread of a scrape;
 * nothing runs between scrapes.
 */
package io.apogeemq.broker.metrics;
