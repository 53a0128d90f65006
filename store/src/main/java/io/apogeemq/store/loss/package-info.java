/**
 * Remembers which confirmed messages can't be read, until they are back or an operator has
 * acknowledged that.
 *
 * <p>{@link io.apogeemq.store.loss.Losses} is the door of an open store, and {@link
 * io.apogeemq.store.loss.LossesAtStart} that of recovery. Any thread that may wait for the disk
 * enters.
 */
package io.apogeemq.store.loss;
