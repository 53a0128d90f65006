package io.apogeemq.broker.lag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.store.read.TagMatches;
import org.junit.jupiter.api.Test;

class TagCountTest {
    private static final long FAR = 1L << 40;

    private final TagCount count =
            TagCount.NONE.within(FAR, 2 * FAR).plus(new TagMatches(2, FAR + 10), FAR + 100);

    @Test
    void estimatesThePartThatWasNotRead() {
        assertEquals(new TagMatches(2, FAR + 10), count.estimateUpTo(FAR + 100));
        assertEquals(new TagMatches(20, FAR + 10), count.estimateUpTo(FAR + 1000));
    }

    @Test
    void continuesUnlessTheGroupHasPassedAWantedMessageOrGoneBack() {
        assertEquals(FAR + 100, count.within(FAR + 10, 2 * FAR).to());
        assertEquals(FAR + 11, count.within(FAR + 11, 2 * FAR).to());
        assertEquals(FAR - 1, count.within(FAR - 1, 2 * FAR).to());
        assertEquals(FAR, count.within(FAR, FAR + 50).to());
    }

    @Test
    void oneScrapeReadsLittleOfManyHugeBacklogsButSomeOfEach() {
        var budget = new WantedMessages.Budget();
        long entries = 0;
        for (int queue = 0; queue < 10_000; queue++) {
            long granted = budget.take(FAR);
            assertTrue(granted > 0);
            entries += granted;
        }

        assertTrue(entries <= 4_000_000, "entries " + entries);
    }
}
