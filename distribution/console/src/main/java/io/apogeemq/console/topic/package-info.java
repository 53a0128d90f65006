/**
 * The console's pages about topics: the list, creation and deletion, and one topic's queues,
 * clients, settings and route. Its messages are in {@code message}.
 */
package io.apogeemq.console.topic;
