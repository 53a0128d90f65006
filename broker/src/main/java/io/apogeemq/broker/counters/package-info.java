/**
 * Statistics: messages and bytes by topic and group, and their rates.
 *
 * <p>Door: {@link io.apogeemq.broker.counters.BrokerStats}. Sends and pulls count; a scheduler task
 * takes samples.
 */
package io.apogeemq.broker.counters;
