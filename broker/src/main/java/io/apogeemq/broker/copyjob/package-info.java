/**
 * Copy jobs, which redrive dead letters, divert a backlog or move a topic. This package has their requests: tools start and watch
 * jobs, and other brokers read and hold their sources. {@code copier} runs the jobs, and {@code redrive} selects dead letters for them.
 *
 * <p>Door: {@link io.apogeemq.broker.copyjob.CopyJobFeature}. All requests run on admin threads.
 */
package io.apogeemq.broker.copyjob;
