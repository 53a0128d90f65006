package io.apogeemq.broker.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files with any value of these settings started a broker before it had metrics. */
class MetricsSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "metricsExporterType, prometheus",
        "metricsPromExporterPort, -1",
        "metricsOtelCardinalityLimit, 0",
        "enableLagAndDlqMetrics, maybe"
    })
    void aWrongValueIsAWarningAtTheStartAndAnErrorInAnUpdate(String name, String value) {
        ConfigKey key = BrokerConfigKeys.SCHEMA.key(name).orElseThrow();

        ConfigValues values = resolve(name + '=' + value);

        assertEquals(key.defaultText(), values.text(key));
        assertTrue(values.notice().orElse("").contains(name), values.notice()::toString);
        assertThrows(ConfigException.class, () -> resolve(name + '=' + value, "strictConfig=true"));
        assertThrows(
                ConfigException.class,
                () -> BrokerConfigKeys.SCHEMA.update(values, Map.of(name, value)));
    }

    private static ConfigValues resolve(String... words) {
        return BrokerConfigKeys.SCHEMA.resolver().words(List.of(words)).resolve();
    }
}
