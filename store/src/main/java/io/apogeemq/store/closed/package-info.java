/**
 * Work on the folder of a store that is not open: {@link io.apogeemq.store.closed.ClosedStore}
 * truncates its log, and {@link io.apogeemq.store.closed.ForeignFormats} refuses what we can't read.
 *
 * <p>Runs on the caller's thread. The open store uses nothing of it.
 */
package io.apogeemq.store.closed;
