/**
 * Commands that change where a topic lives while clients use it, and what such long operations
 * share: their options, their plan and their progress.
 *
 * <p>Entry points: the three commands; for other operations {@link
 * io.apogeemq.admin.growth.PlanOptions}, {@link io.apogeemq.admin.growth.Plan} and {@link
 * io.apogeemq.admin.growth.Report}.
 *
 * <p>Threads: confined to the main thread.
 */
package io.apogeemq.admin.growth;
