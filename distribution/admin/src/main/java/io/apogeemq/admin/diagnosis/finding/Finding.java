package io.apogeemq.admin.diagnosis.finding;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One thing that is wrong, with its evidence and its remedy. Immutable.
 *
 * @param variant selects other sentences of the same kind; usually empty
 * @param facts what the sentences are made of, besides the parts of {@code about}
 * @param arguments of the mqadmin command that belongs to the remedy; empty if there is none
 * @param alternative the same for a second command
 */
public record Finding(
        Kind kind,
        String variant,
        Severity severity,
        About about,
        Map<String, Fact> facts,
        List<String> arguments,
        List<String> alternative) {
    private static final String LAYOUT = "layout";

    /** The replica sets that its sums leave out. */
    static final String UNCOUNTED = "uncounted";

    public Finding {
        facts = Collections.unmodifiableMap(new LinkedHashMap<>(facts));
        arguments = List.copyOf(arguments);
        alternative = List.copyOf(alternative);
    }

    public static Builder of(Kind kind, Severity severity, About about) {
        return new Builder(kind, severity, about);
    }

    public String title(Locale language) {
        return kind.title(language);
    }

    /** What was seen, in a sentence or two. */
    public String evidence(Locale language) {
        return sentence("evidence", language);
    }

    /** What to do, in a sentence or two. */
    public String remedy(Locale language) {
        return sentence("remedy", language);
    }

    /** The command that the remedy speaks of, quoted for a POSIX shell. */
    public Optional<String> command() {
        return commandOf(arguments);
    }

    static Optional<String> commandOf(List<String> words) {
        return words.isEmpty()
                ? Optional.empty()
                : Optional.of("mqadmin " + ShellWords.line(words));
    }

    /** Empty unless the fact is a text. */
    public String text(String fact) {
        return facts.get(fact) instanceof Fact.Text it ? it.text() : "";
    }

    /** Whether a fact has only such addresses, each of which may follow an {@code @}. */
    public boolean namesOnly(String fact, Predicate<String> isSuch) {
        return facts.get(fact) instanceof Fact.Names list
                ? list.names().stream()
                        .allMatch(it -> isSuch.test(it.substring(it.indexOf('@') + 1)))
                : facts.containsKey(fact) && isSuch.test(text(fact));
    }

    Finding ofNodes() {
        return with(LAYOUT, new Fact.Text("nodes"));
    }

    public Finding with(String name, Fact fact) {
        Map<String, Fact> more = new LinkedHashMap<>(facts);
        more.put(name, fact);
        return new Finding(kind, variant, severity, about, more, arguments, alternative);
    }

    /** The same finding, with this option in each command that lacks it. */
    public Finding withOption(String option, String value) {
        return withCommands(
                words -> {
                    if (!words.contains(option)) {
                        words.addAll(1, List.of(option, value));
                    }
                });
    }

    /** The same finding, with commands that name a context in place of that context's NameServers. */
    public Finding inContext(String context, String nameServers) {
        return withCommands(
                words -> {
                    int option = Collections.indexOfSubList(words, List.of("-n", nameServers));
                    if (option >= 0) {
                        words.subList(option, option + 2).clear();
                    }
                    words.addAll(1, List.of("--context", context));
                });
    }

    private Finding withCommands(Consumer<List<String>> edit) {
        List<String> first = new ArrayList<>(arguments);
        List<String> second = new ArrayList<>(alternative);
        Stream.of(first, second).filter(it -> !it.isEmpty()).forEach(edit);
        return new Finding(kind, variant, severity, about, facts, first, second);
    }

    private String sentence(String part, Locale language) {
        Map<String, Fact> all = new HashMap<>(facts);
        all.put("group", new Fact.Text(about.group()));
        all.put("topic", new Fact.Text(about.topic()));
        all.put("brokerName", new Fact.Text(about.brokerName()));
        all.put("address", new Fact.Text(about.address()));
        Sentences sentences = Sentences.in(language);
        String own = kind.id() + "." + variant + "." + part;
        String key = sentences.has(own) ? own : kind.id() + "." + part;
        boolean hasOwnForNodes = facts.containsKey(LAYOUT) && sentences.has(key + ".nodes");
        StringBuilder text =
                new StringBuilder(sentences.text(hasOwnForNodes ? key + ".nodes" : key, all));
        facts.forEach(
                (name, fact) -> {
                    String ofVariant = key + ".with." + name;
                    String more =
                            sentences.has(ofVariant)
                                    ? ofVariant
                                    : kind.id() + ".any." + part + ".with." + name;
                    if (sentences.has(more) && !fact.equals(new Fact.Names(List.of()))) {
                        text.append(sentences.text("list.sentences"))
                                .append(sentences.text(more, all));
                    }
                });
        if (part.equals("evidence") && facts.containsKey(UNCOUNTED)) {
            text.append(sentences.text("list.sentences"))
                    .append(sentences.text("list.uncounted", all));
        }
        return text.toString();
    }

    public JsonBody json(Locale language) {
        return out ->
                out.beginObject()
                        .member("kind", kind.id())
                        .member("severity", severity.id())
                        .member("about", about)
                        .member("title", title(language))
                        .member("evidence", evidence(language))
                        .member("remedy", FoldedFinding.wholeRemedy(this, language))
                        .memberUnlessEmpty("command", command().orElse(""))
                        .memberUnlessEmpty("alternative", commandOf(alternative).orElse(""))
                        .objectsByName("facts", facts)
                        .endObject();
    }

    /** Collects the facts of a finding. Threads: confined to its creator. */
    public static final class Builder {
        /** Client ids and filters are as long as their senders like. */
        private static final int MAX_TEXT_CHARS = 300;

        private final Kind kind;
        private final Severity severity;
        private final About about;
        private final Map<String, Fact> facts = new LinkedHashMap<>();
        private String variant = "";
        private List<String> arguments = List.of();
        private List<String> alternative = List.of();

        private Builder(Kind kind, Severity severity, About about) {
            this.kind = kind;
            this.severity = severity;
            this.about = about;
        }

        public Builder variant(String variant) {
            this.variant = variant;
            return this;
        }

        public Builder text(String name, String text) {
            return with(name, new Fact.Text(shortened(text)));
        }

        public Builder names(String name, Collection<?> names) {
            return with(
                    name,
                    new Fact.Names(names.stream().map(it -> shortened(it.toString())).toList()));
        }

        public Builder count(String name, long count) {
            return with(name, new Fact.Amount(count, Fact.Unit.COUNT));
        }

        public Builder position(String name, long idOrOffset) {
            return with(name, new Fact.Amount(idOrOffset, Fact.Unit.POSITION));
        }

        public Builder millis(String name, long millis) {
            return with(name, new Fact.Amount(millis, Fact.Unit.MILLIS));
        }

        public Builder bytes(String name, long bytes) {
            return with(name, new Fact.Amount(bytes, Fact.Unit.BYTES));
        }

        /** A command of mqadmin and its options, without {@code -n}. */
        public Builder command(String... words) {
            arguments = List.of(words);
            return this;
        }

        /** Names the unfinished plan that is the cause, and the command that finishes it. */
        public Builder planned(GrowthPlan plan) {
            return variant("planned")
                    .text("plan", plan.command())
                    .position("step", plan.step())
                    .command(plan.commandLine().toArray(String[]::new));
        }

        /** A second command. {@link FoldedFinding} shows the one that gives messages up last. */
        public Builder alternative(String... words) {
            alternative = List.of(words);
            return this;
        }

        public Finding build() {
            return new Finding(kind, variant, severity, about, facts, arguments, alternative);
        }

        private Builder with(String name, Fact fact) {
            facts.put(name, fact);
            return this;
        }

        private static String shortened(String text) {
            return text.codePointCount(0, text.length()) <= MAX_TEXT_CHARS
                    ? text
                    : text.substring(0, text.offsetByCodePoints(0, MAX_TEXT_CHARS)) + "...";
        }
    }
}
