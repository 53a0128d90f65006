/**
 * What all pages of the console stand on.
 *
 * <p>The door is {@link io.apogeemq.console.frame.Site}: a feature declares its views and actions
 * there, each once for both the page and the JSON. Every request passes the {@code Guard}, which
 * also decides its {@link io.apogeemq.console.frame.Policy}. Templates are in {@code src/main/jte}
 * and get a {@link io.apogeemq.console.frame.Ui} for texts and formats.
 *
 * <p>Threads: the handler and stream threads of the HTTP server, and those that refresh caches.
 */
package io.apogeemq.console.frame;
