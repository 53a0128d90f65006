/**
 * What the store keeps, and for how long. {@link io.apogeemq.broker.storage.RetentionFeature} tells it each topic's
 * retention, and checks an administrator's changes. {@link io.apogeemq.broker.storage.StorageFeature} makes it verify
 * itself or delete old files.
 *
 * <p>Threads: admin for the checks; threads of the store do the work.
 */
package io.apogeemq.broker.storage;
