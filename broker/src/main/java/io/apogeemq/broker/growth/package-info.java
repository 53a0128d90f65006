/**
 * The broker's part in {@code topicExpand}, {@code topicMove} and {@code brokerDrain}. mqadmin drives
 * their steps. The broker records each step together with its effect, and says what still waits.
 *
 * <p>Entry point: {@link io.apogeemq.broker.growth.GrowthFeature}.
 *
 * <p>Threads: admin.
 */
package io.apogeemq.broker.growth;
