package io.apogeemq.tiers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The test sources of all modules, and which of them use each other. */
public final class TestSources {
    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");
    private static final Pattern CLASS_NAME =
            Pattern.compile("(?<![\\w.])(io\\.apogeemq\\.[a-z0-9.]+)?[A-Z]\\w*");

    private final Map<String, TestSource> byName = new TreeMap<>();
    private final Map<String, List<TestSource>> named = new ConcurrentHashMap<>();

    public TestSources(Path root) throws IOException {
        Matcher modules = MODULE.matcher(Files.readString(root.resolve("pom.xml")));
        while (modules.find()) {
            Path folder = root.resolve(modules.group(1)).resolve("src/test/java");
            if (Files.isDirectory(folder)) {
                read(folder);
            }
        }
    }

    private void read(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(it -> it.toString().endsWith(".java")).toList()) {
                TestSource source = TestSource.read(folder, file);
                if (byName.put(source.name(), source) != null && source.isTestClass()) {
                    throw new IllegalArgumentException(
                            "Two modules have "
                                    + source.name()
                                    + ". Rename one, since results are kept by name.");
                }
            }
        }
    }

    public List<TestSource> all() {
        return List.copyOf(byName.values());
    }

    public List<TestSource> testClasses() {
        return byName.values().stream().filter(TestSource::isTestClass).toList();
    }

    /** Its own test methods, and those that it inherits. */
    public List<String> testMethodsOf(TestSource source) {
        return lineage(source).flatMap(it -> it.testMethods().stream()).toList();
    }

    /** The classes through which Maven runs its tests: itself, or its subclasses. */
    public List<TestSource> runnersOf(TestSource source) {
        return byName.values().stream()
                .filter(it -> lineage(it).anyMatch(source::equals) && it.isTestClass())
                .toList();
    }

    /** A class, and its superclasses in the same package. */
    private Stream<TestSource> lineage(TestSource source) {
        return Stream.iterate(
                source,
                Objects::nonNull,
                it ->
                        it.parent().isEmpty()
                                ? null
                                : byName.get(it.packageName() + "." + it.parent()));
    }

    /** The source itself, and the fixtures and tests that it uses, directly or not. */
    Collection<TestSource> usedBy(TestSource source) {
        Map<String, TestSource> used = new TreeMap<>();
        collect(source, used);
        return used.values();
    }

    private void collect(TestSource source, Map<String, TestSource> used) {
        if (used.put(source.name(), source) == null) {
            named.computeIfAbsent(source.name(), name -> namedIn(source))
                    .forEach(next -> collect(next, used));
        }
    }

    private List<TestSource> namedIn(TestSource source) {
        return CLASS_NAME
                .matcher(source.code())
                .results()
                .map(
                        it ->
                                it.group(1) == null
                                        ? source.packageName() + "." + it.group()
                                        : it.group())
                .distinct()
                .filter(byName::containsKey)
                .map(byName::get)
                .toList();
    }
}
