/**
 * Replaces a running master by its slave; either may be Apache's broker. The door is {@link
 * io.apogeemq.admin.migrate.Migrate}.
 *
 * <p>Threads: everything is confined to the main thread.
 */
package io.apogeemq.admin.migrate;
