package io.apogeemq.broker.lag;

import io.apogeemq.store.read.TagMatches;

/**
 * The wanted messages in the part of a backlog that has been read. The next reading continues behind
 * it, so a backlog that stands still is read only once, and its count becomes exact.
 *
 * @param first offset of the first wanted message; {@code to} if there is none
 */
record TagCount(long from, long to, long messages, long first) {
    static final TagCount NONE = new TagCount(0, 0, 0, 0);

    /** What still holds for a backlog with these ends: nothing if a counted message may have left it. */
    TagCount within(long begin, long end) {
        return begin >= from && begin <= first && to <= end
                ? new TagCount(begin, to, messages, first)
                : new TagCount(begin, begin, 0, begin);
    }

    /** With the messages that follow, up to an offset. */
    TagCount plus(TagMatches more, long end) {
        return new TagCount(
                from, end, messages + more.messages(), messages > 0 ? first : more.first());
    }

    /** Takes the part that was not read to be like the part that was, as RocketMQ does. */
    TagMatches estimateUpTo(long end) {
        if (messages == 0) {
            return new TagMatches(0, end);
        }
        return new TagMatches(
                messages + (long) ((double) messages * (end - to) / (to - from)), first);
    }
}
