package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.common.config.ConfigValues;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Puts all settings of Apache's broker through the checks of our start. Threads: stateless. */
final class StartCheck {
    private StartCheck() {}

    /** One finding for each setting with which our broker would not start. */
    static List<Advice> of(Map<String, String> reported) {
        Map<String, String> settings = new TreeMap<>(reported);
        // The way that Survey names replaces these.
        if ("true".equals(settings.get("enableDLegerCommitLog"))) {
            settings.keySet().removeAll(List.of("brokerId", "brokerRole", "storePathCommitLog"));
        }
        settings.keySet().removeAll(List.of("enableDLegerCommitLog", "enableSlaveActingMaster"));
        settings.put("controllerAddr", "127.0.0.1:9878"); // stands for ours, and is not contacted

        // A wrong value hides the conflicts among the others, so the check is repeated without it.
        Map<String, Advice> found = new TreeMap<>();
        do {
            for (ConfigProblem problem : problems(settings)) {
                found.putIfAbsent(problem.key(), refused(problem));
            }
        } while (settings.keySet().removeAll(found.keySet()));
        return List.copyOf(found.values());
    }

    private static List<ConfigProblem> problems(Map<String, String> settings) {
        try {
            ConfigValues values =
                    BrokerConfigKeys.SCHEMA.resolver().file("Apache's broker", settings).resolve();
            BrokerConfig.of(values, Optional.empty(), Path.of(""));
            return List.of();
        } catch (ConfigException e) {
            return e.problems();
        }
    }

    private static Advice refused(ConfigProblem problem) {
        boolean mayBeSecret =
                BrokerConfigKeys.SCHEMA.key(problem.key()).map(ConfigKey::isSecret).orElse(true);
        return Advice.setting(
                Severity.WARNING,
                "refused",
                Map.of(
                        "key",
                        problem.key(),
                        "value",
                        mayBeSecret ? "***" : problem.value(),
                        "problem",
                        problem.problem()));
    }
}
