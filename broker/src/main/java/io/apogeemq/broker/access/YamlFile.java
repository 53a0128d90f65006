package io.apogeemq.broker.access;

import io.apogeemq.common.config.NearestName;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.io.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * A YAML file as texts, lists and mappings with their lines. No object is constructed, and no scalar converted.
 *
 * <p>Errors and warnings name file and line. They quote nothing, not even the parser's message: any part may be a secret.
 */
public final class YamlFile {
    public static final int MAX_BYTES = 4 << 20;
    public static final int MAX_DEPTH = 16;

    /** What all aliases of a file may stand for. A text counts once more for each {@link #CHARS_OF_VALUE}. */
    static final int MAX_REPEATED_VALUES = 500_000;

    static final String MORE_HEAP = "remove accounts or entries, or give the broker a larger -Xmx";

    /** The parser keeps about 300 bytes for each value until the whole file is read. */
    static final long MAX_VALUES = Runtime.getRuntime().maxMemory() / 1024;

    private static final int CHARS_OF_VALUE = 32;
    private static final Pattern INVALID = Pattern.compile(String.valueOf(TextInput.INVALID));
    private static final String REPLACEMENT = Character.toString(0xFFFD);
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

    private final Path path;
    private final Consumer<String> warnings;

    public YamlFile(Path path, Consumer<String> warnings) {
        this.path = path;
        this.warnings = warnings;
    }

    /** The only document. Empty if the file has only comments. */
    Optional<Node> parse(byte[] content) {
        List<Node> documents = documents(content);
        if (documents.size() > 1) {
            throw problem(
                    documents.get(1), "a second document begins here; remove the '---' before it");
        }
        return documents.stream().findFirst();
    }

    /** Those that are not empty. */
    public List<Node> documents(byte[] content) {
        if (content.length > MAX_BYTES) {
            throw problem(
                    Optional.empty(), "the file is larger than " + (MAX_BYTES >> 20) + " MiB");
        }
        String text = decode(content);
        LoadSettings settings =
                LoadSettings.builder()
                        .setCodePointLimit(MAX_BYTES)
                        .setMaxAliasesForCollections(Integer.MAX_VALUE)
                        .build();
        var limits = new Limits();
        try {
            new Parse(settings).parseString(text).forEach(limits::check);
            List<Node> documents = new ArrayList<>();
            new Compose(settings).composeAllFromString(text).forEach(documents::add);
            documents.removeIf(YamlFile::isNull);
            return documents;
        } catch (ReaderException e) {
            int[] characters = text.codePoints().takeWhile(it -> it != e.getCodePoint()).toArray();
            long line = (new String(characters, 0, characters.length) + '.').lines().count();
            throw new MqException(
                    ErrorCategory.CALLER,
                    path
                            + ":"
                            + line
                            + ": this line has a control character; remove it, and save the file in UTF-8");
        } catch (MarkedYamlEngineException e) {
            throw problem(
                    e.getProblemMark(),
                    "this is not valid YAML"
                            + e.getContextMark()
                                    .map(it -> " (begun in line " + (it.getLine() + 1) + ")")
                                    .orElse("")
                            + ": "
                            + advice(text, e));
        } catch (MqException e) {
            throw e;
        } catch (RuntimeException e) { // the parser also lets Java's own exceptions out
            throw problem(
                    limits.reached,
                    "this line or one of the next has a bad escape, or is not YAML");
        }
    }

    /** Names what an editor does not show, and what comes along when a file is copied from a web page. */
    private static String advice(String text, MarkedYamlEngineException e) {
        List<String> lines =
                Stream.concat(e.getProblemMark().stream(), e.getContextMark().stream())
                        .flatMap(
                                mark -> text.lines().skip(Math.max(0, mark.getLine() - 1)).limit(2))
                        .toList();
        if (lines.stream().anyMatch(it -> it.contains("\u00a0"))) {
            return "this line or the one before has a no-break space; replace it with a plain one";
        }
        if (lines.stream().anyMatch(it -> it.startsWith("```"))) {
            return "remove the lines with ```";
        }
        return lines.stream().anyMatch(it -> it.contains("\t"))
                ? "this line or the one before has a tab; indent with spaces"
                : "indent with spaces, and quote a value that begins with * or another sign";
    }

    /** The parser refuses invalid characters even in a comment, so they become U+FFFD, which no value may have. */
    private String decode(byte[] content) {
        try {
            return INVALID.matcher(TextInput.decode(content)).replaceAll(REPLACEMENT);
        } catch (IOException e) {
            throw problem(Optional.empty(), "the file can't be read: " + e);
        }
    }

    /** Checks the events before composing, which is recursive, and before anybody follows an alias. */
    private final class Limits {
        private record Open(NodeEvent event, long sizeBefore) {}

        private static final long UNFINISHED = -1;

        private final Deque<Open> open = new ArrayDeque<>();
        private final Map<Anchor, Long> sizes = new HashMap<>();
        private Optional<Mark> reached = Optional.empty();
        private long values;
        private long size; // with the aliases written out
        private long repeated;

        void check(Event event) {
            reached = event.getStartMark();
            if (event instanceof NodeEvent && ++values > MAX_VALUES) {
                throw problem(
                        reached,
                        "this heap can read " + MAX_VALUES + " values of one file: " + MORE_HEAP);
            } else if (event instanceof AliasEvent alias) {
                repeat(alias.getAlias());
            } else if (event instanceof ScalarEvent scalar) {
                if (scalar.getValue().contains(REPLACEMENT)) {
                    throw problem(reached, "this value " + TextInput.NOT_UTF_8);
                }
                long own = 1L + scalar.getValue().length() / CHARS_OF_VALUE;
                size += own;
                scalar.getAnchor().ifPresent(it -> sizes.put(it, own));
            } else if (event instanceof CollectionStartEvent start) {
                open.push(new Open(start, size++));
                start.getAnchor().ifPresent(it -> sizes.put(it, UNFINISHED));
                if (open.size() > MAX_DEPTH) {
                    throw problem(reached, "this is nested deeper than " + MAX_DEPTH + " levels");
                }
            } else if (event instanceof CollectionEndEvent) {
                Open ended = open.pop();
                // An anchor of the same name inside it is the later one, and stays.
                ended.event()
                        .getAnchor()
                        .ifPresent(it -> sizes.replace(it, UNFINISHED, size - ended.sizeBefore()));
            } else if (event instanceof DocumentStartEvent) {
                sizes.clear();
            }
        }

        private void repeat(Anchor anchor) {
            if (!sizes.containsKey(anchor)) {
                throw problem(
                        reached,
                        "no anchor of this name comes earlier in this document; define it with &, or quote a value that begins with *");
            }
            long own = sizes.get(anchor);
            if (own == UNFINISHED) {
                throw problem(reached, "this alias is inside the value that it stands for");
            }
            size += own;
            repeated += own;
            if (repeated > MAX_REPEATED_VALUES) {
                throw problem(
                        reached,
                        "the aliases of a file may stand for at most "
                                + MAX_REPEATED_VALUES
                                + " values; split the file");
            }
        }
    }

    /** The members that have a value. Unknown keys are ignored with a warning, as RocketMQ ignores them. */
    Map<String, Node> mapping(Node node, List<String> keys) {
        Map<String, Node> members = members(node, keys, 0);
        members.values().removeIf(YamlFile::isNull);
        return members;
    }

    private Map<String, Node> members(Node node, List<String> keys, int mergeDepth) {
        if (!(node instanceof MappingNode mapping) || mergeDepth > MAX_DEPTH) {
            throw problem(
                    node,
                    "expected keys like '"
                            + keys.get(0)
                            + ": ' here, with a space after the colon");
        }
        Map<String, Node> members = new HashMap<>();
        for (NodeTuple member : mapping.getValue()) {
            String key = text(member.getKeyNode());
            if (members.put(key, member.getValueNode()) != null) {
                throw problem(member.getKeyNode(), "this key is there twice: is a '-' missing?");
            }
            if (!keys.contains(key) && !key.equals("<<")) {
                Optional<String> meant = NearestName.to(key, keys);
                if (meant.isPresent()) { // ignoring it could drop a DENY
                    throw problem(
                            member.getKeyNode(),
                            "unknown key: did you mean '" + meant.get() + "'?");
                }
                warn(member.getKeyNode(), "an unknown key is ignored");
            }
        }
        if (members.containsKey("<<")) {
            for (Node merged : list(members.remove("<<"))) {
                members(merged, keys, mergeDepth + 1).forEach(members::putIfAbsent);
            }
        }
        return members;
    }

    /** The elements that have a value. Anything else than a list counts as its only element. */
    List<Node> list(Node node) {
        List<Node> all =
                node instanceof SequenceNode sequence ? sequence.getValue() : List.of(node);
        return all.stream().filter(it -> !isNull(it)).toList();
    }

    String text(Node node) {
        if (!(node instanceof ScalarNode scalar)) {
            throw problem(
                    node,
                    "expected one value here: quote it if it has a colon, or begins with [ or {");
        }
        if (!scalar.getTag().getValue().startsWith(Tag.PREFIX)
                && !scalar.getTag().equals(Tag.ENV_TAG)) {
            throw problem(node, "quote a value that begins with !");
        }
        return scalar.getValue();
    }

    public static boolean isNull(Node node) {
        return node instanceof ScalarNode scalar
                && scalar.isPlain()
                && NULLS.contains(scalar.getValue())
                && scalar.getTag().getValue().startsWith(Tag.PREFIX);
    }

    void warn(Node node, String text) {
        warnings.accept(place(node.getStartMark()) + text);
    }

    MqException problem(Node node, String text) {
        return problem(node.getStartMark(), text);
    }

    private MqException problem(Optional<Mark> mark, String text) {
        return new MqException(ErrorCategory.CALLER, place(mark) + text);
    }

    private String place(Optional<Mark> mark) {
        return path + mark.map(it -> ":" + (it.getLine() + 1)).orElse("") + ": ";
    }
}
