/** Reads the messages that only a member has, and sends them to the master. It keeps nothing between runs. Threads: the main thread. */
package io.apogeemq.admin.operations.salvage;
