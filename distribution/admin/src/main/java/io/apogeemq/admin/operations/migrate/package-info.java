/**
 * Replaces a running master by its slave; either may be Apache's broker. The steps are in {@link io.apogeemq.admin.operations.migrate.Migration}.
 *
 * <p>Threads: everything is confined to the main thread.
 */
package io.apogeemq.admin.operations.migrate;
