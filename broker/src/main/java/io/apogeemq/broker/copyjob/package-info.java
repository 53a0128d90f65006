/**
 * The requests of copy jobs: tools start and watch them, other brokers read and hold their sources, and a divert hands the backlog
 * of a group to one. The jobs themselves run in {@code broker.copyrun}.
 *
 * <p>Door: {@link io.apogeemq.broker.copyjob.CopyJobFeature}. All requests run on admin threads.
 */
package io.apogeemq.broker.copyjob;
