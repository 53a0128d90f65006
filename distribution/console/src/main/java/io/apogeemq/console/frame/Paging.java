package io.apogeemq.console.frame;

import io.apogeemq.console.api.Default;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Range;
import io.apogeemq.http.HttpError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Which part of a list is asked for, in which order. A part of an input. */
public record Paging(
        @Default("1") @Range(min = 1) int page,
        @Default("50") @Range(min = 1, max = 1000) int pageSize,
        @Doc("A column; with a leading '-' descending") String sort) {

    /**
     * Sorts a list and cuts out the page. Equal rows keep their order.
     *
     * @param columns the ascending orders, by the name of their column
     * @param defaultSort such as {@code name} or {@code -lag}
     */
    public <T> Page<T> of(List<T> all, Map<String, Comparator<T>> columns, String defaultSort) {
        String order = sort.isEmpty() ? defaultSort : sort;
        boolean isDescending = order.startsWith("-");
        Comparator<T> column = columns.get(isDescending ? order.substring(1) : order);
        if (column == null) {
            throw new HttpError(400, "'sort' must be one of " + new TreeSet<>(columns.keySet()));
        }
        List<T> sorted = new ArrayList<>(all);
        sorted.sort(isDescending ? column.reversed() : column);
        int from = (int) Math.min((page - 1L) * pageSize, sorted.size());
        int to = Math.min(from + pageSize, sorted.size());
        return new Page<>(sorted.subList(from, to), page, pageSize, all.size(), order);
    }
}
