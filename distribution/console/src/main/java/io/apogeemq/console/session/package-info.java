/**
 * Who is asking: sign-in, sessions, and a desk for each user.
 *
 * <p>The door is {@link io.apogeemq.console.session.Entrance}, which every request passes. The
 * console has no users and no credentials of its own. It signs each request to a broker with those of
 * the visitor, so the brokers decide, and their audit log names the right person.
 *
 * <p>Threads: those of the HTTP server, and one that asks the brokers whether users are still valid.
 */
package io.apogeemq.console.session;
