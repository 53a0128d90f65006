package io.apogeemq.admin.store;

import io.apogeemq.admin.UsageProblem;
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
        Verification verification = of(call);
        long damages = verification.run(rate(call)).damages();
        verification.printSummary();
        return damages == 0 ? MqStore.SOUND : MqStore.DAMAGED;
    }

    /** Creates a verification from the options. */
    private static Verification of(StoreCall call) {
        String output = call.arguments().text("output").orElse("text");
        if (!output.equals("text") && !output.equals("json")) {
            throw new UsageProblem("--output '" + output + "' must be text or json");
        }
        int most = call.arguments().intOr("most", DEFAULT_PRINTED, 0, Integer.MAX_VALUE);
        return new Verification(call, output.equals("json"), most);
    }

    private static long rate(StoreCall call) {
        return StoreCall.bytesOr(call.arguments(), "rate", Long.MAX_VALUE / 2);
    }
}
