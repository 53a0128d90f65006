/**
 * A broker that stores messages and delivers them to any RocketMQ client.
 *
 * <p>Door: {@link io.apogeemq.broker.BrokerServer}, {@link io.apogeemq.broker.BrokerConfig}. {@code
 * BrokerTerm} lists the features, each of which declares its requests in its own package.
 *
 * <p>Threads: io threads are shared with the rest of the process. The server owns {@code
 * scheduler}, {@code role}, {@code admin-n}, {@code replication-n} and {@code cold-read-n}; the store has its own.
 */
package io.apogeemq.broker;
