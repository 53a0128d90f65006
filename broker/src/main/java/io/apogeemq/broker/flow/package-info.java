/**
 * Flow control: sends that wait for the disk, the slaves or their topic's quota; the quotas of
 * groups; pausing a group on a topic.
 *
 * <p>Door: {@link io.apogeemq.broker.flow.FlowFeature}; for pulls, {@link
 * io.apogeemq.broker.flow.ReadQuotas}.
 *
 * <p>Threads: sends wait on the io thread of their connection, without blocking it. The scheduler
 * wakes those that wait for the log. Quotas change on the thread that applies the journal.
 */
package io.apogeemq.broker.flow;
