/**
 * Sends dead letters again when an administrator asks for it. A redrive appends copies to the target
 * topic and is recorded in a topic of the broker, so after a crash it goes on where it was.
 *
 * <p>Door: {@link io.apogeemq.broker.redrive.RedriveFeature}. Everything runs on the admin executor.
 */
package io.apogeemq.broker.redrive;
