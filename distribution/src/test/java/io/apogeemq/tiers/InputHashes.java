package io.apogeemq.tiers;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Hashes what the result of a check depends on. For a test class that is every file of the checkout,
 * except the test classes and end-to-end fixtures that it does not use, and the manual if it does not read it.
 */
final class InputHashes {
    private static final Pattern NAMES_A_PAGE = Pattern.compile("[\"/]docs[\"/]|\\.md\"");

    private final TestSources sources;
    private final Map<Path, String> ofTests = new HashMap<>();
    private final Map<Path, Long> modifiedMillis = new HashMap<>();
    private final Set<TestSource> readersOfPages;
    private final String ofShared;
    private final String ofManual;
    private final String ofAll;

    /** @param files those of the checkout, relative to its root */
    InputHashes(Path root, List<String> files, TestSources sources) throws IOException {
        this.sources = sources;
        readersOfPages =
                sources.all().stream()
                        .filter(it -> NAMES_A_PAGE.matcher(it.code()).find())
                        .collect(Collectors.toSet());
        for (TestSource test : sources.all()) {
            // Other modules have fixtures that JUnit loads by itself.
            if (test.isTestClass() || test.packageName().startsWith("io.apogeemq.e2e")) {
                ofTests.put(test.file(), hash(Files.readAllBytes(test.file())));
            }
        }
        List<String> shared = new ArrayList<>(List.of(Runtime.version().toString()));
        List<String> manual = new ArrayList<>();
        List<String> all = new ArrayList<>(shared);
        for (String name : new TreeSet<>(files)) {
            Path file = root.resolve(name);
            if (!Files.isRegularFile(file)) {
                continue; // Git lists a deleted file until that is staged
            }
            String entry =
                    name + " " + Files.isExecutable(file) + " " + hash(Files.readAllBytes(file));
            modifiedMillis.put(file, file.toFile().lastModified());
            all.add(entry);
            if (name.matches("docs/.*|[^/]*\\.md")) {
                manual.add(entry);
            } else if (!ofTests.containsKey(file) && !name.equals(GatePlan.FILE)) {
                shared.add(entry);
            }
        }
        ofShared = hash(shared);
        ofManual = hash(manual);
        ofAll = hash(all);
    }

    /** A result of other files must not be kept under these hashes. */
    void requireUnchanged() {
        for (Map.Entry<Path, Long> file : modifiedMillis.entrySet()) {
            if (file.getKey().toFile().lastModified() != file.getValue()) {
                throw new IllegalArgumentException(
                        file.getKey() + " has changed while the gate ran. Start it again.");
            }
        }
    }

    /** @param how the methods and options that it runs with */
    String ofTest(TestSource test, String how) {
        List<String> inputs = new ArrayList<>(List.of(ofShared, how));
        for (TestSource used : sources.usedBy(test)) {
            inputs.add(ofTests.getOrDefault(used.file(), ""));
            if (readersOfPages.contains(used)) {
                inputs.add(ofManual);
            }
        }
        return hash(inputs);
    }

    String ofCommand(String command) {
        return hash(List.of(ofAll, command));
    }

    private static String hash(List<String> lines) {
        return hash(String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
    }

    private static String hash(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has SHA-256", e);
        }
    }
}
