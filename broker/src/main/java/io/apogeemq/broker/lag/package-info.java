/**
 * How far consumer groups are behind. Every request that reports lag takes it from one calculation,
 * which keeps no files and adds nothing to the path of a message.
 *
 * <p>Door: {@link io.apogeemq.broker.lag.LagFeature}.
 *
 * <p>Threads: the admin executor answers requests, samples the pace of groups and counts retries.
 */
package io.apogeemq.broker.lag;
