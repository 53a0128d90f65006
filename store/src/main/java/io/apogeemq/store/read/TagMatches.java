package io.apogeemq.store.read;

/**
 * The messages in a range of a queue whose tag a filter accepts.
 *
 * @param first queue offset of the first of them; the end of the range if there is none
 */
public record TagMatches(long messages, long first) {}
