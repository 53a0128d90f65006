/**
 * The long jobs that change where a topic lives while clients use it. Each records its steps on the brokers, so it can be resumed or stopped.
 *
 * <p>Threads: confined to the main thread.
 */
package io.apogeemq.admin.operations.growth;
