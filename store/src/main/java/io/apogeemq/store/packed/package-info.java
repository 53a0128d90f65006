/**
 * Opens the batches of packed topics, for readers that take single messages. The door is {@link
 * io.apogeemq.store.packed.OpenBatches}, which any thread may use.
 */
package io.apogeemq.store.packed;
