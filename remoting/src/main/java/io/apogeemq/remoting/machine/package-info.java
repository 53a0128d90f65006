/**
 * Time, threads and network, as brokers and controllers see them.
 *
 * <p>Door: {@link io.apogeemq.remoting.machine.Machine}, for any thread.
 */
package io.apogeemq.remoting.machine;
