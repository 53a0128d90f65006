/**
 * Consumers: {@link io.apogeemq.client.consumer.PushConsumer} calls a listener, {@link
 * io.apogeemq.client.consumer.PullConsumer} is polled, {@link
 * io.apogeemq.client.consumer.SimpleConsumer} receives and acknowledges single messages.
 *
 * <p>Each held queue has a process queue of unfinished messages and a pull loop that fetches more
 * while there is room; a delivery passes messages to the listener. The consume offset of a queue is
 * its smallest unfinished offset, so no message is skipped.
 *
 * <p>Popped topics have no held queues: the broker leases each message to one member.
 *
 * <p>Threads: io threads handle pulls; listeners and rebalancing have their own threads; the
 * client's timer handles delays.
 */
package io.apogeemq.client.consumer;
