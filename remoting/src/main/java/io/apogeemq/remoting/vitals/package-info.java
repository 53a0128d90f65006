/**
 * What a process notices about itself, for the doctor and the alerts. The door is {@link io.apogeemq.remoting.vitals.ProcessWatch}.
 *
 * <p>Refusals are counted where every answer and connection passes, so a new request needs no code here.
 *
 * <p>Threads: safe for any thread.
 */
package io.apogeemq.remoting.vitals;
