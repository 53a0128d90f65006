package io.apogeemq.broker.copier;

import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.store.commitlog.RecordScanner;
import java.util.OptionalLong;

/** Decides which messages a job copies, and what the copies look like. Threads: confined to {@code copy}. */
public interface Selection {

    /** What becomes of a message. */
    sealed interface Choice {}

    /** It is copied. */
    record Copied(Copy copy) implements Choice {}

    /** It is selected, but can't be copied. */
    record Impossible(String reason) implements Choice {}

    /** Nothing is appended. */
    enum NoCopy implements Choice {
        NOT_SELECTED,
        /** In a dry run. */
        ONLY_COUNTED
    }

    Choice choose(SourceRecord message, long queueOffset);

    /** If a record is a copy that this job made before copies had marks: the offset of its source in the first range. */
    default OptionalLong sourceOfUnmarked(RecordScanner record) {
        return OptionalLong.empty();
    }
}
