package io.apogeemq.admin.cluster;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Makes the texts of a broker's setting comparable. Threads: pure functions. */
public final class SettingValue {
    private SettingValue() {}

    /** Makes 4m equal to 4194304. What our broker would refuse is compared as text. */
    public static Object of(String name, String text) {
        ConfigKey key = BrokerConfigKeys.SCHEMA.key(name).orElse(null);
        if (key == null || !key.hasEffect() || key.problemWith(text).isPresent()) {
            return text;
        }
        ConfigValues values =
                BrokerConfigKeys.SCHEMA.resolver().words(List.of(name + '=' + text)).resolve();
        return switch (key.type()) {
            case BYTES -> values.bytes(key);
            case DURATION -> values.duration(key);
            case INT -> values.intOf(key);
            case BOOL, ENUM -> text.toLowerCase(Locale.ROOT);
            case ADDRESSES -> Set.copyOf(values.addresses(key));
            default -> text;
        };
    }
}
