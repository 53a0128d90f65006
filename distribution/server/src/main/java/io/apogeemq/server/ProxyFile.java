package io.apogeemq.server;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.io.TextInput;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.json.WireJsonException;
import io.apogeemq.server.ServerProgram.Start;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * RocketMQ's {@code conf/rmq-proxy.json}, which has the settings of {@code mqproxy}. A broker's gateway takes
 * few from it, so an operator who has switched on access control only there must learn that it would be open.
 */
final class ProxyFile {
    private static final int MAX_BYTES = 1 << 20;

    /** No parser is used, so that a file with comments or a stray comma counts too. */
    private static final Pattern SWITCHED_ON =
            Pattern.compile(
                    "(?i)\\b(authenticationEnabled|authorizationEnabled|enableACL)[\"']?\\s*:\\s*[\"']?true");

    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^[ \\t]*//.*");

    /** Has the installation in RocketMQ's image. Compose files mount the file there, without naming it. */
    static final Path IN_APACHES_IMAGE = Path.of("/home/rocketmq");

    private static final String TEST_MODE = "tlsTestModeEnable";
    private static final String CERTIFICATE = "tlsServerCertPath";
    private static final String KEY = "tlsServerKeyPath";

    /** RocketMQ's names for what all our servers have under other ones. */
    private static final Map<String, String> OUR_NAMES =
            Map.of(
                    "tlscertpath",
                    CERTIFICATE,
                    "tlskeypath",
                    KEY,
                    "tlskeypassword",
                    "tlsServerKeyPassword");

    private ProxyFile() {}

    /** The file of the option {@code -pc}. */
    static Optional<Path> named(Start start) {
        return Optional.ofNullable(start.line().getOptionValue("pc")).map(Path::of);
    }

    /** The file that applies if no option names one. */
    static Optional<Path> find(Start start) {
        return Optional.ofNullable(System.getProperty("com.rocketmq.proxy.configPath"))
                .filter(named -> !named.isBlank())
                .map(Path::of)
                .or(() -> files(start).stream().findFirst());
    }

    /**
     * Reads a file, with the keys of {@link ProxyKeys} where they stand for the same.
     *
     * @throws ConfigException if it is missing, or no JSON object
     */
    static Map<String, String> settings(Path file, Consumer<String> warn) {
        Map<String, String> names = new HashMap<>(OUR_NAMES);
        ProxyKeys.SCHEMA.keys().forEach(key -> names.put(plain(key.name()), key.name()));
        Map<String, String> settings = new LinkedHashMap<>();
        // The parser takes only valid text, so bytes in another encoding pass through it as U+FFFD.
        String text = ConfigFile.read(file).text().replace(TextInput.INVALID, '\uFFFD');
        try {
            for (JsonObject.Entry member : WireJson.object(text).entries()) {
                String name = member.key().asString();
                if (!member.value().isAbsent()) {
                    settings.put(
                            names.getOrDefault(plain(name), name),
                            text(member.value()).replace('\uFFFD', TextInput.INVALID));
                }
            }
        } catch (WireJsonException e) { // its text may quote a secret
            throw new ConfigException(
                    List.of(
                            new ConfigProblem(
                                    file.getFileName().toString(),
                                    "",
                                    file + lineOf(e, text),
                                    "is no JSON object like {\"grpcServerPort\": 8081}; check its quotes, commas and braces")));
        }
        dropTestMode(settings, warn);
        return settings;
    }

    private static String lineOf(WireJsonException error, String text) {
        if (error.position() == WireJsonException.NO_POSITION) {
            return "";
        }
        byte[] bytes = text.stripTrailing().getBytes(StandardCharsets.UTF_8);
        int read = Math.min(error.position() + 1, bytes.length);
        return ":"
                + Math.max(1, new String(bytes, 0, read, StandardCharsets.UTF_8).lines().count());
    }

    /** RocketMQ ignores case, '_' and '-' in these names. */
    private static String plain(String name) {
        return name.strip().replaceAll("[_-]", "").toLowerCase(Locale.ROOT);
    }

    /** Credentials may be an object, or a text that holds one. No other key has a structure. */
    private static String text(JsonValue value) {
        if (!value.isStructure()) {
            return value.asString();
        }
        return WireJson.text(
                out -> {
                    out.beginObject();
                    if (value.isObject()) {
                        value.asObject().entries().stream()
                                .filter(it -> !it.value().isAbsent() && !it.value().isStructure())
                                .forEach(
                                        it ->
                                                out.member(
                                                        it.key().asString(),
                                                        it.value().asString()));
                    }
                    out.endObject();
                });
    }

    /** In this file, the test mode only means a generated certificate. It must not stop us from verifying brokers. */
    private static void dropTestMode(Map<String, String> settings, Consumer<String> warn) {
        if (!settings.getOrDefault(TEST_MODE, "true").matches("(?i)true|1")) {
            return;
        }
        settings.remove(TEST_MODE);
        String certificate = settings.get(CERTIFICATE);
        if (certificate != null && !new File(certificate).exists()) {
            warn.accept(
                    "tlsCertPath '"
                            + certificate
                            + "' does not exist; a certificate is generated, because "
                            + TEST_MODE
                            + " is not false");
            settings.keySet().removeAll(Set.of(CERTIFICATE, KEY));
        }
    }

    /**
     * Compares the file of this installation, and of the one of RocketMQ that it replaces, with the settings.
     *
     * @param replacesProxy whether the command line is the one with which RocketMQ reads the file. Otherwise
     *     a difference is only a warning
     * @throws ConfigException if a file asks for more access control than the broker has
     */
    static void check(Start start, ConfigValues values, boolean replacesProxy) {
        List<ConfigProblem> problems = new ArrayList<>();
        for (Path file : files(start)) {
            Matcher found = SWITCHED_ON.matcher(text(file, start));
            while (found.find()) {
                Optional<ConfigProblem> unmet = unmet(file.toString(), found.group(1), values);
                if (replacesProxy) {
                    unmet.ifPresent(problems::add);
                } else if (unmet.isPresent()) {
                    start.warnings()
                            .add(advice(file.toString(), found.group(1), unmet.get().key()));
                }
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }

    /** What the broker lacks for a switch of access control that is on in a file. */
    static Optional<ConfigProblem> unmet(String file, String switchName, ConfigValues broker) {
        AccessConfig access = AccessConfig.of(broker);
        boolean isAboutRules = !switchName.equalsIgnoreCase("authenticationEnabled");
        if (isAboutRules ? access.authorizes() : access.isEnabled()) {
            return Optional.empty();
        }
        ConfigKey key =
                isAboutRules ? AccessKeys.AUTHORIZATION_ENABLED : AccessKeys.AUTHENTICATION_ENABLED;
        return Optional.of(broker.problem(key, advice(file, switchName, key.name())));
    }

    private static String advice(String file, String switchName, String key) {
        return "'%s' switches on %s, but the gRPC gateway follows the broker's settings alone: set %s=true there, or remove that file"
                .formatted(file, switchName, key);
    }

    /** Ours comes last, since every installation has one. */
    private static List<Path> files(Start start) {
        return Stream.of(
                        Stream.of(
                                        start.environment().get("RMQ_PROXY_HOME"),
                                        System.getProperty("rocketmq.home.dir"),
                                        start.environment().get("ROCKETMQ_HOME"))
                                .filter(Objects::nonNull)
                                .map(Path::of),
                        installationsIn(IN_APACHES_IMAGE),
                        Stream.of(start.home()))
                .flatMap(homes -> homes)
                .map(home -> home.resolve("conf").resolve("rmq-proxy.json"))
                .distinct()
                .filter(Files::isRegularFile)
                .toList();
    }

    static Stream<Path> installationsIn(Path folder) {
        File[] found = folder.toFile().listFiles((parent, name) -> name.startsWith("rocketmq-"));
        return found == null
                ? Stream.of()
                : Stream.of(found).map(File::toPath).sorted(Comparator.reverseOrder());
    }

    private static String text(Path file, Start start) {
        try (InputStream in = Files.newInputStream(file)) {
            String all = TextInput.decode(in.readNBytes(MAX_BYTES));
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
