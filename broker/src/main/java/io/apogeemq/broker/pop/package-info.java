/**
 * POP consumption: the broker leases single messages to any member of a group, and delivers them again unless they
 * are acknowledged in time.
 *
 * <p>Door: {@link io.apogeemq.broker.pop.PopFeature}. Start reading at {@code PopQueue}, which has the rules, and at
 * {@code PopProcessor}.
 *
 * <p>Threads: requests run on the io threads, old messages are read on the cold-read threads. The thread {@code pop},
 * which begins with the first pop, ends leases and records them.
 */
package io.apogeemq.broker.pop;
