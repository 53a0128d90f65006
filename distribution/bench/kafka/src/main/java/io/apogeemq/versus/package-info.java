/**
 * The same load with our client library and with Kafka's, for {@code
 * distribution/bench/bin/compare-with-kafka}. {@link io.apogeemq.versus.Load} is the program.
 */
package io.apogeemq.versus;
