/** Drains of a backlog that has left the page cache. It is written once, and serves all rows and turns. */
package io.apogeemq.compare.catchup;
