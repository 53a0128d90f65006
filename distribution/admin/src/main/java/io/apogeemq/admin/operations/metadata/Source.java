package io.apogeemq.admin.operations.metadata;

import io.apogeemq.broker.access.YamlFile;
import io.apogeemq.common.config.NearestName;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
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
 * The YAML files that are being checked. It collects mistakes, so that one run reports all of them.
 * Unknown keys are never quoted, because a misplaced password looks like one.
 *
 * <p>Threads: confined to its creator.
 */
final class Source {
    private static final String MERGE = "<<";
    private static final int MAX_MISTAKES = 1000;

    private final Set<Mistake> mistakes = new LinkedHashSet<>();

    /** The documents of a file. */
    List<Value> read(Path path) {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] content = in.readNBytes(YamlFile.MAX_BYTES + 1);
            return new YamlFile(path, warning -> {})
                    .documents(content).stream()
                            .map(it -> new Value(path, lineOf(it), Optional.of(it), ""))
                            .toList();
        } catch (NoSuchFileException e) {
            throw new MqException(ErrorCategory.CALLER, "there is no file '" + path + "'");
        } catch (IOException e) {
            throw new MqException(ErrorCategory.CALLER, "can't read '" + path + "': " + e);
        }
    }

    void requireNoMistake() {
        if (!mistakes.isEmpty()) {
            throw new InvalidFile(
                    mistakes.stream()
                            .sorted(
                                    Comparator.comparing(Mistake::file)
                                            .thenComparingInt(Mistake::line))
                            .toList());
        }
    }

    private static int lineOf(Node node) {
        return node.getStartMark().orElseThrow().getLine() + 1;
    }

    /** The usual spelling of what YAML 1.1 or 1.2 takes for a number or a switch, and a block without its last line break. */
    static String plain(String written) {
        String text = written.strip();
        String lower = text.toLowerCase(Locale.ROOT);
        if (lower.matches("yes|on|y|no|off|n")) {
            return Boolean.toString(lower.matches("yes|on|y"));
        }
        if (text.matches("\\+?[1-9][0-9_]{0,30}")) {
            return text.replaceAll("[+_]", "");
        }
        if (text.matches("0x\\p{XDigit}{1,16}|0o[0-7]{1,22}|0b[01]{1,64}")) {
            int radix = Map.of('x', 16, 'o', 8, 'b', 2).get(text.charAt(1));
            return new BigInteger(text.substring(2), radix).toString();
        }
        return text;
    }

    /** A text, list or mapping, with the line of its key. No text is converted, so {@code 007} stays as it is. */
    final class Value {
        private final Path file;
        private final int line;
        private final Optional<Node> node; // empty: nothing follows the key
        private final String use; // where a merge has brought it; usually empty

        private Value(Path file, int line, Optional<Node> node, String use) {
            this.file = file;
            this.line = line;
            this.node = node;
            this.use = use;
        }

        Path file() {
            return file;
        }

        /** The file and the line. */
        String where() {
            return file + ":" + line;
        }

        void mistake(String problem) {
            if (mistakes.size() < MAX_MISTAKES) {
                mistakes.add(new Mistake(file.toString(), line, problem));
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
            return known(members(), known);
        }

        /** The same for a document. Keys that begin with {@code x-} or a dot only hold anchors, as in Compose and GitLab. */
        Map<String, Value> sections(Collection<String> known) {
            Map<String, Value> members = members();
            members.keySet()
                    .removeIf(it -> it.matches("x-.*|\\..*") && !known.contains(it.substring(1)));
            return known(members, known);
        }

        private static Map<String, Value> known(
                Map<String, Value> members, Collection<String> known) {
            members.forEach(
                    (key, value) -> {
                        if (!known.contains(key)) {
                            value.mistake(
                                    "unknown key"
                                            + value.use
                                            + "; "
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
            if (depth > YamlFile.MAX_DEPTH) {
                mistake("'<<' is nested deeper than " + YamlFile.MAX_DEPTH + " levels");
            } else if (node.orElse(null) instanceof MappingNode mapping) {
                mapping.getValue().forEach(it -> add(it, members));
            } else if (node.isPresent()) {
                mistake(
                        "expected 'name: value' here, with a space after the colon and no '-' before the name");
            }
            if (members.containsKey(MERGE)) {
                Value merge = members.remove(MERGE);
                String usedAt = " (merged in line " + merge.line + ")";
                for (Value part : merge.list()) {
                    part.merged(depth + 1)
                            .forEach(
                                    (key, it) ->
                                            members.putIfAbsent(
                                                    key,
                                                    new Value(file, it.line, it.node, usedAt)));
                }
            }
            return members;
        }

        private void add(NodeTuple member, Map<String, Value> members) {
            Value value = at(member.getKeyNode(), member.getValueNode());
            Optional<String> key =
                    new Value(file, value.line, Optional.of(member.getKeyNode()), "").text();
            String advice = key.equals(Optional.of(MERGE)) ? "; write '<<: [*a, *b]'" : "";
            key.map(it -> members.putIfAbsent(it, value))
                    .ifPresent(
                            first ->
                                    value.mistake(
                                            "this key is in line "
                                                    + first.line
                                                    + " already"
                                                    + advice));
        }

        private Value at(Node place, Node content) {
            return new Value(
                    file,
                    lineOf(place),
                    Optional.of(content).filter(it -> !YamlFile.isNull(it)),
                    "");
        }
    }
}
