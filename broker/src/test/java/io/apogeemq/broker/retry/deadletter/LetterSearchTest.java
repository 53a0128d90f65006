package io.apogeemq.broker.retry.deadletter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.DamagedStore;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.store.MessageStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LetterSearchTest {
    @Test
    void takesNoClosedLetterInPlaceOfALostOne(@TempDir Path directory) throws IOException {
        try (MessageStore store = DamagedStore.of(directory, false, "k", "k", "k")) {
            var search =
                    new LetterSearch(store, topic -> LetterStates.of(2, 3, LetterState.REDRIVEN));
            var filter = new DeadLetterFilter(Set.of(), "k", "", 0, Long.MAX_VALUE);

            assertEquals(
                    new LetterSearch.Step(LetterStates.of(0, 1, LetterState.DISMISSED), 3),
                    search.step("T", filter, 0, 3, LetterState.DISMISSED));
        }
    }
}
