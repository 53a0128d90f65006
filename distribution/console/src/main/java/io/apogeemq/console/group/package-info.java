/**
 * The console's pages about consumer groups: the list, one group with the explanation of its lag,
 * and resets with their preview.
 *
 * <p>Threads: those of the HTTP server. {@link io.apogeemq.console.group.GroupDirectory} keeps the
 * list of all groups for all viewers.
 */
package io.apogeemq.console.group;
