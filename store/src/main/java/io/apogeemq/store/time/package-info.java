/**
 * Store times in a log whose clock was set back. {@link io.apogeemq.store.time.TimeSteps} finds the
 * steps as records are dispatched, on every replica. {@link io.apogeemq.store.time.Timeline} puts the
 * records in order again, for searches, retention and delays on any thread.
 */
package io.apogeemq.store.time;
