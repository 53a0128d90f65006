package io.apogeemq.admin.metadata;

import io.apogeemq.broker.access.YamlFile;
import io.apogeemq.common.config.NearestName;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * A YAML file that is being checked. It collects mistakes, so that one run reports all of them.
 * Unknown keys are never quoted, because a misplaced password looks like one.
 *
 * <p>Threads: confined to its creator.
 */
final class Source {
    private static final int MAX_MERGE_DEPTH = 3;
    private static final int MAX_MISTAKES = 1000;

    private final Path path;
    private final Set<Mistake> mistakes = new LinkedHashSet<>();

    Source(Path path) {
        this.path = path;
    }

    Value read() {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] content = in.readNBytes(YamlFile.MAX_BYTES + 1);
            return new Value(1, new YamlFile(path, warning -> {}).parse(content));
        } catch (NoSuchFileException e) {
            throw new MqException(ErrorCategory.CALLER, "there is no file '" + path + "'");
        } catch (IOException e) {
            throw new MqException(ErrorCategory.CALLER, "can't read '" + path + "': " + e);
        }
    }

    void requireNoMistake() {
        if (!mistakes.isEmpty()) {
            throw new InvalidFile(
                    path,
                    mistakes.stream().sorted(Comparator.comparingInt(Mistake::line)).toList());
        }
    }

    /** A text, list or mapping, with the line of its key. No text is converted, so {@code 007} stays as it is. */
    final class Value {
        private final int line;
        private final Optional<Node> node; // empty: nothing follows the key

        private Value(int line, Optional<Node> node) {
            this.line = line;
            this.node = node;
        }

        void mistake(String problem) {
            if (mistakes.size() < MAX_MISTAKES) {
                mistakes.add(new Mistake(line, problem));
            }
        }

        Optional<String> text() {
            if (node.orElse(null) instanceof ScalarNode scalar
                    && !scalar.getTag().getValue().startsWith("!")) {
                return Optional.of(scalar.getValue());
            }
            mistake(
                    node.isEmpty()
                            ? "the value is missing"
                            : "expected one value here; quote it if it begins with a sign");
            return Optional.empty();
        }

        <T> Optional<T> as(Function<String, T> parser) {
            return text().flatMap(text -> check(() -> parser.apply(text)));
        }

        /** What the step refuses becomes a mistake of this line. */
        <T> Optional<T> check(Supplier<T> step) {
            try {
                return Optional.of(step.get());
            } catch (MqException | IllegalArgumentException e) {
                mistake(e.getMessage());
                return Optional.empty();
            }
        }

        /** Anything else than a list counts as its only element. */
        List<Value> list() {
            return node.orElse(null) instanceof SequenceNode list
                    ? list.getValue().stream().map(it -> at(it, it)).toList()
                    : node.map(it -> List.of(this)).orElse(List.of());
        }

        Map<String, Value> members(Collection<String> known) {
            Map<String, Value> members = members();
            members.forEach(
                    (key, value) -> {
                        if (!known.contains(key)) {
                            value.mistake(
                                    "unknown key; "
                                            + NearestName.to(key, known)
                                                    .map(it -> "did you mean '" + it + "'?")
                                                    .orElse(
                                                            "known here are "
                                                                    + String.join(", ", known)));
                        }
                    });
            members.keySet().retainAll(known);
            return members;
        }

        Map<String, Value> members() {
            return merged(0);
        }

        private Map<String, Value> merged(int depth) {
            Map<String, Value> members = new LinkedHashMap<>();
            if (depth > MAX_MERGE_DEPTH) {
                mistake("'<<' is nested deeper than " + MAX_MERGE_DEPTH + " levels");
            } else if (node.orElse(null) instanceof MappingNode mapping) {
                mapping.getValue().forEach(it -> add(it, members));
            } else if (node.isPresent()) {
                mistake(
                        "expected 'name: value' here, with a space after the colon and no '-' before the name");
            }
            if (members.containsKey("<<")) {
                members.remove("<<").merged(depth + 1).forEach(members::putIfAbsent);
            }
            return members;
        }

        private void add(NodeTuple member, Map<String, Value> members) {
            Value value = at(member.getKeyNode(), member.getValueNode());
            new Value(value.line, Optional.of(member.getKeyNode()))
                    .text()
                    .map(key -> members.putIfAbsent(key, value))
                    .ifPresent(
                            first ->
                                    value.mistake(
                                            "this key is in line " + first.line + " already"));
        }

        private Value at(Node place, Node content) {
            return new Value(
                    place.getStartMark().orElseThrow().getLine() + 1,
                    Optional.of(content).filter(it -> !YamlFile.isNull(it)));
        }
    }
}
