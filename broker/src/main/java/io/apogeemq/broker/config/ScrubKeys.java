package io.apogeemq.broker.config;

import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.store.verify.ScrubConfig;
import java.util.concurrent.TimeUnit;

/** Settings of the background verification of the store. RocketMQ does not have them. */
public final class ScrubKeys {
    public static final ConfigKey STORE_SCRUB_ENABLE =
            ConfigKey.bool("storeScrubEnable")
                    .defaultsTo("true")
                    .means(
                            "the store is verified in the background; 'mqadmin storeVerify'"
                                    + " starts a verification at once")
                    .build();
    public static final ConfigKey STORE_SCRUB_BYTES_PER_SECOND =
            ConfigKey.bytes("storeScrubBytesPerSecond")
                    .defaultsTo(2 << 20)
                    .range(4096, 1L << 40)
                    .means(
                            "maximum read rate of the verification; a small store is read more"
                                    + " slowly, within half of storeScrubInterval, but at 64 KiB per second"
                                    + " or more")
                    .build();
    public static final ConfigKey STORE_SCRUB_INTERVAL =
            ConfigKey.duration("storeScrubInterval", TimeUnit.MILLISECONDS)
                    .defaultsTo(TimeUnit.DAYS.toMillis(1))
                    .range(1000, TimeUnit.DAYS.toMillis(366))
                    .means(
                            "interval between the starts of two verifications; the first one"
                                    + " starts ten minutes after the broker")
                    .build();

    private ScrubKeys() {}

    /** All keys, in the order of the reference. */
    static ConfigKey[] all() {
        return new ConfigKey[] {
            STORE_SCRUB_ENABLE, STORE_SCRUB_BYTES_PER_SECOND, STORE_SCRUB_INTERVAL
        };
    }

    /** Reads the settings for the store. */
    public static ScrubConfig read(ConfigValues values) {
        return new ScrubConfig(
                values.bool(STORE_SCRUB_ENABLE),
                values.bytes(STORE_SCRUB_BYTES_PER_SECOND),
                values.duration(STORE_SCRUB_INTERVAL),
                WireJson::isWhole);
    }
}
