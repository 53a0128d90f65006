package io.apogeemq.server;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.server.ServerProgram.Start;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * RocketMQ's {@code conf/rmq-proxy.json}. The gateway takes no setting from it, so an operator who has
 * switched on access control only there must learn that the gateway would be open.
 */
final class ProxyFile {
    private static final int MAX_BYTES = 1 << 20;

    /** No parser is used, so that a file with comments or a stray comma counts too. */
    private static final Pattern SWITCHED_ON =
            Pattern.compile(
                    "(?i)\\b(authenticationEnabled|authorizationEnabled|enableACL)[\"']?\\s*:\\s*[\"']?true");

    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^[ \\t]*//.*");

    private ProxyFile() {}

    /**
     * Compares the file of this installation, and of the one of RocketMQ that it replaces, with the settings.
     *
     * @param replacesProxy whether the command line is the one with which RocketMQ reads the file. Otherwise
     *     a difference is only a warning
     * @throws ConfigException if a file asks for more access control than the broker has
     */
    static void check(Start start, ConfigValues values, boolean replacesProxy) {
        List<ConfigProblem> problems = new ArrayList<>();
        AccessConfig access = AccessConfig.of(values);
        for (Path file : files(start)) {
            Matcher found = SWITCHED_ON.matcher(text(file, start));
            while (found.find()) {
                boolean isAboutRules = !found.group(1).equalsIgnoreCase("authenticationEnabled");
                if (isAboutRules ? access.authorizes() : access.isEnabled()) {
                    continue;
                }
                ConfigKey key =
                        isAboutRules
                                ? AccessKeys.AUTHORIZATION_ENABLED
                                : AccessKeys.AUTHENTICATION_ENABLED;
                String text =
                        "'%s' switches on %s, but the gRPC gateway follows the broker's settings alone: set %s=true there, or remove that file"
                                .formatted(file, found.group(1), key.name());
                if (replacesProxy) {
                    problems.add(values.problem(key, text));
                } else {
                    start.warnings().add(text);
                }
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }

    private static List<Path> files(Start start) {
        return Stream.of(
                        start.home().toString(),
                        System.getProperty("rocketmq.home.dir"),
                        start.environment().get("ROCKETMQ_HOME"))
                .filter(Objects::nonNull)
                .map(home -> Path.of(home, "conf", "rmq-proxy.json"))
                .distinct()
                .filter(Files::isRegularFile)
                .toList();
    }

    private static String text(Path file, Start start) {
        try (InputStream in = Files.newInputStream(file)) {
            String all = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
            return COMMENT_LINE.matcher(all).replaceAll("");
        } catch (IOException e) {
            start.warnings()
                    .add(
                            "'"
                                    + file
                                    + "' can't be read; access control that it switches on does not apply");
            return "";
        }
    }
}
