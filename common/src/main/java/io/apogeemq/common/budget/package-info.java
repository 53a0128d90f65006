/**
 * Limits the memory that peers can make a server keep.
 *
 * <p>Door: {@link io.apogeemq.common.budget.MemoryBudget}. Whoever keeps something for a peer charges it
 * to that peer's {@link io.apogeemq.common.budget.Account}, as one kind of {@link
 * io.apogeemq.common.budget.Holding}.
 *
 * <p>Threads: safe for any thread; nothing blocks.
 */
package io.apogeemq.common.budget;
