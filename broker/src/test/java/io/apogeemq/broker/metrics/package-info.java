/** Tests of the metrics of a running broker. */
package io.apogeemq.broker.metrics;
