package io.apogeemq.store;

import io.apogeemq.store.index.IndexStats;
import io.apogeemq.store.verify.ScrubStatus;

/**
 * Counters since the store was opened.
 *
 * @param refusedAppends refused messages and batches
 * @param allocationWaits appends that allocated blocks or changed the file, which is usual in a fast log
 * @param dispatchLagBytes written but not visible yet
 * @param flushLagBytes written but not flushed yet
 * @param forces completed flushes of the log
 * @param undispatchable records that belong to no valid queue (bad queue id, unreadable topic)
 * @param badEntries queue entries that did not match their record, or pointed to a damaged one
 * @param damagedRecords number of times a read skipped a damaged record
 * @param index state of the key index
 * @param scrub the latest verification of the whole store
 */
public record StoreStats(
        long refusedAppends,
        long allocationWaits,
        long dispatchLagBytes,
        long flushLagBytes,
        long forces,
        long undispatchable,
        long badEntries,
        long damagedRecords,
        IndexStats index,
        ScrubStatus scrub) {}
