/**
 * Sends dead letters again when an administrator asks for it. A redrive is a copy job ({@code broker.copier}) that selects dead
 * letters, and skips what it can't send.
 *
 * <p>Door: {@link io.apogeemq.broker.copyjob.redrive.RedriveFeature}. Requests run on the admin executor.
 */
package io.apogeemq.broker.copyjob.redrive;
