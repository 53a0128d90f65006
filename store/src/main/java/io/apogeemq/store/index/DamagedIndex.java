package io.apogeemq.store.index;

import java.io.IOException;

/** An index file can't be read or has impossible content, so it must be rebuilt from the log. */
final class DamagedIndex extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedIndex(int entry) {
        super("entry '" + entry + "' of an index file is impossible");
    }

    DamagedIndex(IOException cause) {
        super("an index file can't be read: " + cause, cause);
    }
}
