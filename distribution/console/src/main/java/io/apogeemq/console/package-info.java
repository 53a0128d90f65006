/**
 * The web console: pages and a JSON API over {@code AdminClient}, for any cluster.
 *
 * <p>The door is {@link io.apogeemq.console.Console}, which lists the features. Each has a package
 * below this one, a folder of templates in {@code src/main/jte}, and its texts and files in the
 * resources. What they share is in {@code frame}.
 */
package io.apogeemq.console;
