/** The loads. Each side's load runs in a JVM of its own, which stays up for all rounds. */
package io.apogeemq.compare.load;
