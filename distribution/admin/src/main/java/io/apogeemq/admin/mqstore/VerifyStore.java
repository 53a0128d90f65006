package io.apogeemq.admin.mqstore;

import io.apogeemq.admin.cli.Arguments;
import java.io.IOException;

/** Checks all records and derived files without changing them. Threads: the main thread. */
final class VerifyStore {
    private static final int DEFAULT_PRINTED = 20;

    private VerifyStore() {}

    static StoreCommand command() {
        return StoreCommand.named("verify")
                .purpose("check all records and derived entries, and explain any damage")
                .value("rate", "maximum read rate per second, e.g. 50m")
                .value(
                        "most",
                        "maximum printed findings per kind (default: " + DEFAULT_PRINTED + ")")
                .value("output", "text, or json: one object per line (default: text)")
                .examples(
                        "verify /var/lib/apogeemq/store",
                        "verify /mnt/backup/store --rate 50m --most 1000")
                .readsStore(VerifyStore::run);
    }

    private static int run(StoreCall call) throws IOException {
        Arguments arguments = call.arguments();
        boolean isJson = arguments.choice("output", "text", "json").equals("json");
        int most = arguments.intOr("most", DEFAULT_PRINTED, 0, Integer.MAX_VALUE);
        long rate = arguments.bytesOr("rate", Long.MAX_VALUE / 2);
        return new Verification(call, isJson, most).run(rate).damages() == 0
                ? MqStore.SOUND
                : MqStore.DAMAGED;
    }
}
