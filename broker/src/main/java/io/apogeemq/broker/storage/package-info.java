/**
 * Requests that make the store verify itself or delete old files.
 *
 * <p>Door: {@link io.apogeemq.broker.storage.StorageFeature}. Threads of the store do the work.
 */
package io.apogeemq.broker.storage;
