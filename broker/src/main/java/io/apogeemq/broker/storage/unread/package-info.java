/**
 * Keeps a full disk from costing an unread message. {@code UnreadCensus} finds who waits for which part of the log,
 * {@code FloodWatch} chooses the topics to refuse instead, and {@code FreeDiskProcessor} gives messages up for an operator.
 *
 * <p>Door: {@code UnreadFeature}.
 */
package io.apogeemq.broker.storage.unread;
