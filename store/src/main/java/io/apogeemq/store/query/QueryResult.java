package io.apogeemq.store.query;

import io.apogeemq.store.file.MappedSlice;
import java.util.List;

/**
 * The messages found, in log order.
 *
 * <p>The receiver closes it when the bytes are no longer needed.
 *
 * @param records one slice for each message
 * @param indexTimestamp store time of the newest indexed message; 0 if there is none
 * @param indexPhysicalOffset physical offset of that message; 0 if there is none
 * @param isCut whether a limit has ended the search, so that older messages may be missing
 * @param lacksRoom whether an older message did not fit into the bytes of the query
 */
public record QueryResult(
        List<MappedSlice> records,
        long indexTimestamp,
        long indexPhysicalOffset,
        boolean isCut,
        boolean lacksRoom)
        implements AutoCloseable {

    public QueryResult {
        records = List.copyOf(records);
    }

    @Override
    public void close() {
        records.forEach(MappedSlice::close);
    }
}
