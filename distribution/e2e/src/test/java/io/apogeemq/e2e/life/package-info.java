/**
 * The journey {@code life}: one cluster with all features in use goes through random faults.
 *
 * <p>{@link io.apogeemq.e2e.life.LifeIT} has the steps. {@link io.apogeemq.e2e.life.Fate} draws from
 * {@link io.apogeemq.e2e.life.Faults} and {@link io.apogeemq.e2e.life.Jobs}, while a {@link
 * io.apogeemq.e2e.life.Visitor} brings and removes topics, groups, users and consumers.
 */
package io.apogeemq.e2e.life;
