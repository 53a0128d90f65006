/**
 * Groups whose members subscribe to different messages: none is dropped because another member does not want it.
 *
 * <p>Door: {@link io.apogeemq.broker.subscription.Sieves} for pulls and pops.
 *
 * <p>Threads: those of reads and heartbeats; an admin thread passes on what was set aside.
 */
package io.apogeemq.broker.subscription;
