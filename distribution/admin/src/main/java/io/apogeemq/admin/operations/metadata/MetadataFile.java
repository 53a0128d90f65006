package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.common.config.NearestName;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.io.TextInput;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.json.WireJsonException;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads files of topics and groups that users write or edit. It is stricter than the wire, where a
 * mistyped member would silently get its default.
 *
 * <p>Threads: confined to the main thread.
 *
 * <p>Errors: {@link CommandFailed}, which names the file, the entry and the problem.
 */
public final class MetadataFile {
    /** The limit of a frame, too; an export takes about 200 bytes a topic. */
    static final int MAX_BYTES = 16 << 20;

    private static final int MAX_QUEUES = 65_536;
    private static final Set<String> TOPIC_MEMBERS =
            members(TopicConfigJson.toJson(TopicConfig.named("any")));
    private static final Set<String> GROUP_MEMBERS =
            members(
                    SubscriptionGroupConfigJson.toJson(SubscriptionGroupConfig.named("any")),
                    "subscriptionDataSet",
                    SubscriptionGroupConfigJson.START);

    private final String name;
    private final Consumer<String> warnings;
    private final Set<String> ignored = new HashSet<>();
    private final SortedMap<String, TopicConfig> topics = new TreeMap<>();
    private final SortedMap<String, SubscriptionGroupConfig> groups = new TreeMap<>();

    private final List<Setting> settings = new ArrayList<>();

    private final Map<String, JsonObject> rows = new HashMap<>(); // by topic or group
    private String content; // null until read; a pipe can be read only once

    public MetadataFile(String name, Consumer<String> warnings) {
        this.name = name;
        this.warnings = warnings;
    }

    /** Reads a JSON array of topics. */
    public Metadata topicList() {
        return read(json -> eachOf(list(json, "topicName"), this::addTopic));
    }

    /** Reads a JSON array of groups. */
    public Metadata groupList() {
        return read(json -> eachOf(list(json, "groupName"), this::addGroup));
    }

    /** What a list that has been read says of one of its topics or groups. */
    public JsonObject row(String topicOrGroup) {
        return rows.get(topicOrGroup);
    }

    /** Reads what exportMetadata writes, ours or RocketMQ's. */
    public Metadata export() {
        return read(
                json -> {
                    if (json[0] == '[') {
                        throw problem("it is a list; use updateTopicList or updateSubGroupList");
                    }
                    JsonObject whole = WireJson.object(json);
                    checkMembers(
                            "the file",
                            whole,
                            Set.of(
                                    Metadata.TOPICS,
                                    Metadata.GROUPS,
                                    Metadata.SETTINGS,
                                    "exportTime",
                                    "dataVersion",
                                    "forbiddenTable"));
                    eachOf(rows(whole, Metadata.TOPICS, "topicName"), this::addTopic);
                    eachOf(rows(whole, Metadata.GROUPS, "groupName"), this::addGroup);
                    eachOf(
                            whole.arrayOrEmpty(Metadata.SETTINGS).toObjects(it -> it),
                            this::addSetting);
                });
    }

    /** The content of a file of {@code exportMetadata --users}; empty for any other file. */
    public Optional<UsersFile> users() {
        JsonObject whole;
        try {
            whole = WireJson.object(text().strip().getBytes(StandardCharsets.UTF_8));
        } catch (WireJsonException e) {
            return Optional.empty(); // export() says what is wrong
        }
        try {
            return whole.has(UsersFile.USERS)
                    ? Optional.of(UsersFile.read(whole))
                    : Optional.empty();
        } catch (MqException e) {
            throw problem(e.getMessage());
        }
    }

    private Metadata read(Consumer<byte[]> parser) {
        String text = text();
        byte[] json = text.strip().getBytes(StandardCharsets.UTF_8);
        if (json.length == 0) {
            throw problem("it is empty");
        }
        try {
            parser.accept(json);
        } catch (WireJsonException e) {
            if (e.position() == WireJsonException.NO_POSITION) {
                throw problem(e.getMessage());
            }
            String before =
                    text.substring(0, text.length() - text.stripLeading().length())
                            + new String(
                                    json,
                                    0,
                                    Math.min(e.position(), json.length),
                                    StandardCharsets.UTF_8);
            throw problem(
                    "it is not valid JSON near line "
                            + Math.max(1, before.lines().count())
                            + ": "
                            + e.getMessage());
        }
        if (topics.isEmpty() && groups.isEmpty()) {
            warnings.accept("file '" + name + "' has no topics or groups");
        }
        return new Metadata(topics, groups, Optional.of(settings));
    }

    private String text() {
        if (content == null) {
            content = readText();
        }
        return content;
    }

    private String readText() {
        try (InputStream in = Files.newInputStream(Path.of(name))) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw problem("it is larger than " + (MAX_BYTES >> 20) + " MiB; split it");
            }
            String text = TextInput.decode(bytes);
            if (!TextInput.isValid(text)) {
                throw problem("line " + TextInput.invalidLine(text) + " " + TextInput.NOT_UTF_8);
            }
            return text;
        } catch (NoSuchFileException e) {
            throw problem("it does not exist");
        } catch (IOException | InvalidPathException e) {
            throw problem("it can't be read: " + e);
        }
    }

    private List<JsonObject> list(byte[] json, String nameMember) {
        if (json[0] == '{') {
            throw problem(
                    "it must be a list like [{\""
                            + nameMember
                            + "\": \"orders\"}]; for a file of exportMetadata use importMetadata");
        }
        return WireJson.array(json).toObjects(row -> row);
    }

    private List<JsonObject> rows(JsonObject whole, String table, String nameMember) {
        List<JsonObject> rows = new ArrayList<>();
        for (JsonObject.Entry entry : whole.objectOrEmpty(table).entries()) {
            String key = entry.key().asString();
            JsonObject row = entry.value().asObject();
            if (!key.equals(row.stringOr(nameMember, ""))) {
                throw problem(
                        "'"
                                + key
                                + "' in "
                                + table
                                + " must have \""
                                + nameMember
                                + "\": \""
                                + key
                                + "\"");
            }
            rows.add(row);
        }
        return rows;
    }

    private void eachOf(List<JsonObject> rows, BiConsumer<String, JsonObject> add) {
        for (int i = 0; i < rows.size(); i++) {
            JsonObject row = rows.get(i);
            String label = row.stringOr("topicName", row.stringOr("groupName", ""));
            String entry = "entry " + (i + 1) + (label.isEmpty() ? "" : " ('" + label + "')");
            try {
                add.accept(entry, row);
                this.rows.put(label, row);
            } catch (MqException | IllegalArgumentException e) {
                throw problem(entry + ": " + e.getMessage());
            }
        }
    }

    private void addTopic(String entry, JsonObject row) {
        checkMembers(entry, row, TOPIC_MEMBERS);
        checkChoice(entry, row, "topicFilterType", "SINGLE_TAG", "MULTI_TAG");
        TopicConfig topic = TopicConfigJson.read(row);
        checkName(entry, TopicName.problem(topic.topicName()));
        if (Math.min(topic.readQueueNums(), topic.writeQueueNums()) < 1
                || Math.max(topic.readQueueNums(), topic.writeQueueNums()) > MAX_QUEUES) {
            throw problem(
                    entry + ": readQueueNums and writeQueueNums must be from 1 to " + MAX_QUEUES);
        }
        if (!QueuePermission.isSettable(topic.perm())) {
            throw problem(
                    entry + ": perm " + topic.perm() + " must be 2 (write), 4 (read) or 6 (both)");
        }
        if (topics.put(topic.topicName(), topic) != null) {
            throw problem(entry + ": the topic is there twice");
        }
    }

    private void addGroup(String entry, JsonObject row) {
        checkMembers(entry, row, GROUP_MEMBERS);
        JsonObject policy = row.objectOrEmpty("groupRetryPolicy");
        checkMembers(
                entry,
                policy,
                Set.of("type", "customizedRetryPolicy", "exponentialRetryPolicy", "retryPolicy"));
        checkMembers(
                entry,
                policy.objectOrEmpty("exponentialRetryPolicy"),
                Set.of("initial", "max", "multiplier"));
        checkMembers(entry, policy.objectOrEmpty("customizedRetryPolicy"), Set.of("next"));
        checkChoice(entry, policy, "type", "CUSTOMIZED", "EXPONENTIAL");
        SubscriptionGroupConfig group = SubscriptionGroupConfigJson.read(row);
        checkName(entry, GroupName.problem(group.groupName()));
        if (groups.put(group.groupName(), group) != null) {
            throw problem(entry + ": the group is there twice");
        }
    }

    private void addSetting(String entry, JsonObject row) {
        checkMembers(entry, row, Set.of("group", "kind", "topic", "value"));
        settings.add(row.as(Setting.class));
    }

    /** A name close to a known one is a typo. Others may come from a later release of RocketMQ. */
    private void checkMembers(String where, JsonObject object, Set<String> known) {
        Set<String> seen = new HashSet<>();
        for (JsonObject.Entry entry : object.entries()) {
            String member = entry.key().asString();
            if (!seen.add(member)) {
                throw problem(where + " has '" + member + "' twice");
            }
            if (!known.contains(member)) {
                Optional<String> nearest = NearestName.to(member, new TreeSet<>(known));
                if (nearest.isPresent()) {
                    throw problem(
                            where + " has '" + member + "'; did you mean '" + nearest.get() + "'?");
                }
                if (ignored.add(member)) {
                    warnings.accept(
                            "file '"
                                    + name
                                    + "': '"
                                    + member
                                    + "' of "
                                    + where
                                    + " is not known, and is ignored");
                }
            }
        }
    }

    private void checkChoice(
            String entry, JsonObject object, String member, String usual, String other) {
        String value = object.stringOr(member, usual);
        if (!value.equals(usual) && !value.equals(other)) {
            throw problem(
                    entry + ": " + member + " '" + value + "' must be " + usual + " or " + other);
        }
    }

    private void checkName(String entry, Optional<String> problem) {
        if (problem.isPresent()) {
            throw problem(entry + ": " + problem.get());
        }
    }

    private CommandFailed problem(String text) {
        return new CommandFailed("nothing was changed, because of file '" + name + "': " + text);
    }

    private static Set<String> members(byte[] example, String... optional) {
        Set<String> names = new HashSet<>(List.of(optional));
        WireJson.object(example).entries().forEach(entry -> names.add(entry.key().asString()));
        return Set.copyOf(names);
    }
}
