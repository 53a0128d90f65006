/**
 * Whom a page asks, and who is missing from its answer.
 *
 * <p>The door is {@link io.apogeemq.console.roster.Roster}. A page goes on without a broker that has
 * left or does not answer, and says so.
 */
package io.apogeemq.console.roster;
