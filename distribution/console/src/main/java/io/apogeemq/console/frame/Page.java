package io.apogeemq.console.frame;

import java.util.List;

/**
 * A part of a list.
 *
 * @param page from 1
 * @param total rows in the whole list
 * @param sort its column, with a leading '-' if descending
 */
public record Page<T>(List<T> items, int page, int pageSize, int total, String sort) {
    public Page {
        items = List.copyOf(items);
    }

    /** The number of the last page. */
    public int lastPage() {
        return Math.max(1, (total + pageSize - 1) / pageSize);
    }
}
