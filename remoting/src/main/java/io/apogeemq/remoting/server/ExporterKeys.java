package io.apogeemq.remoting.server;

import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Settings of the HTTP port for metrics and health, which all servers have. Names are RocketMQ's. */
public final class ExporterKeys {
    /** RocketMQ's exporters, in the order of their numbers. */
    private static final List<String> EXPORTERS = List.of("DISABLE", "OTLP_GRPC", "PROM", "LOG");

    private static final String LOOPBACK = "127.0.0.1";

    public static final ConfigKey TYPE =
            ConfigKey.string("metricsExporterType")
                    .defaultsTo("PROM")
                    .lenient()
                    .checkedBy(ExporterKeys::problemWithExporter)
                    .means(
                            "PROM: serves /metrics, /healthz and /readyz; DISABLE: no HTTP port."
                                    + " OTLP_GRPC and LOG act as PROM, with a warning.")
                    .build();
    public static final ConfigKey HOST =
            ConfigKey.string("metricsPromExporterHost")
                    .defaultsTo(LOOPBACK)
                    .means("Local address of the HTTP port; 0.0.0.0: all addresses.")
                    .build();

    private ExporterKeys() {}

    /** The key of the port, whose default differs between the kinds of server. */
    public static ConfigKey.Builder port(int defaultPort) {
        return ConfigKey.integer("metricsPromExporterPort")
                .defaultsTo(defaultPort)
                .range(0, 65_535)
                .lenient()
                .means("HTTP port of /metrics, /healthz and /readyz; 0: any free port.");
    }

    /** Whether the port is opened. */
    public static boolean isEnabled(ConfigValues values) {
        return !exporter(values.text(TYPE)).equals("DISABLE");
    }

    /** The configured exporter, if it is one that we lack. */
    public static Optional<String> unsupported(ConfigValues values) {
        return Optional.of(exporter(values.text(TYPE)))
                .filter(exporter -> isEnabled(values) && !exporter.equals("PROM"));
    }

    /** The address to listen on. RocketMQ's files often have the key without a value. */
    public static String host(ConfigValues values) {
        return values.text(HOST).isBlank() ? LOOPBACK : values.text(HOST);
    }

    /** Reads {@code name:value,name:value}, and leaves out what is not a valid label. */
    public static SortedMap<String, String> labels(String text) {
        SortedMap<String, String> labels = new TreeMap<>();
        for (String label : text.split(",")) {
            String[] parts = label.split(":", 2);
            String name = parts[0].trim();
            if (parts.length == 2 && name.matches("(?!__|le$)[a-zA-Z_][a-zA-Z0-9_]*")) {
                labels.put(name, parts[1].trim());
            }
        }
        return labels;
    }

    private static String exporter(String text) {
        for (int number = 0; number < EXPORTERS.size(); number++) {
            if (text.equals(Integer.toString(number))) {
                return EXPORTERS.get(number);
            }
        }
        return text.isEmpty() ? "PROM" : text.toUpperCase(Locale.ROOT);
    }

    private static Optional<String> problemWithExporter(String text) {
        return EXPORTERS.contains(exporter(text))
                ? Optional.empty()
                : Optional.of("PROM or DISABLE");
    }
}
