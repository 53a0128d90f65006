package io.apogeemq.tiers;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Java file among the tests. It is read as text, so nothing needs to be built. The patterns rely on
 * the project's format.
 *
 * @param name the full name of its class
 * @param parent the simple name of its superclass; empty if there is none
 * @param code its text without the lines of comments
 */
public record TestSource(Path file, String name, String parent, String code) {
    private static final Pattern TEST_METHOD =
            Pattern.compile(
                    "(?ms)^ +@(?:Test|Property|Example|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\\b.*?^ +\\w[\\w<>?, ]* (\\w+)\\(");
    private static final Pattern COMMENT_LINE =
            Pattern.compile("\\n *+(/\\*\\*|\\*(?=[ /\\n])|//).*");
    private static final Pattern PARENT =
            Pattern.compile("\\n(?:[a-z]+ )*class \\w+ extends (\\w+)");
    private static final String OF_THE_GATE = "GateOnly|Nightly|Unsteady";
    private static final Pattern ASKS_FOR_THE_NIGHT =
            Pattern.compile("Nightly\\.IS_ON|getBoolean\\(\"nightly\"\\)");

    static TestSource read(Path folder, Path file) throws IOException {
        String path = folder.relativize(file).toString();
        String code = COMMENT_LINE.matcher(Files.readString(file)).replaceAll("");
        Matcher parent = PARENT.matcher(code);
        return new TestSource(
                file,
                path.substring(0, path.lastIndexOf('.')).replace(File.separatorChar, '.'),
                parent.find() ? parent.group(1) : "",
                code);
    }

    public String simpleName() {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    String packageName() {
        return name.substring(0, name.lastIndexOf('.'));
    }

    /** Whether Maven runs it. */
    boolean isTestClass() {
        return (name.endsWith("Test") || isProcessTest()) && !isAbstract();
    }

    boolean isProcessTest() {
        return name.endsWith("IT");
    }

    private boolean isAbstract() {
        return code.contains("abstract class " + simpleName());
    }

    List<String> testMethods() {
        return TEST_METHOD.matcher(code).results().map(it -> it.group(1)).toList();
    }

    public boolean isGateOnly(String method) {
        return isTagged(OF_THE_GATE, method);
    }

    /** Whether the class has tests or cases that {@code .ci/run} leaves out. */
    boolean hasMoreAtNight() {
        return differsAsAWhole() || !gateMethods().isEmpty();
    }

    /** The tests that {@code .ci/run} leaves out or plays with fewer cases, as {@link Build#only} takes them. */
    String testsOfTheNight() {
        return differsAsAWhole() ? name : name + "#" + String.join("+", gateMethods());
    }

    /** The same as names of methods. */
    List<String> methodsOfTheNight() {
        return differsAsAWhole() ? testMethods() : gateMethods();
    }

    private boolean differsAsAWhole() {
        return isTagged(OF_THE_GATE) || ASKS_FOR_THE_NIGHT.matcher(code).find();
    }

    private List<String> gateMethods() {
        if (Stream.of(OF_THE_GATE.split("\\|", -1)).noneMatch(it -> code.contains('@' + it))) {
            return List.of(); // as for most classes, and the search for each method is slow
        }
        return testMethods().stream().filter(this::isGateOnly).toList();
    }

    /** Whether the class has one of these annotations, which are written as {@code A|B}. */
    boolean isTagged(String annotations) {
        return Pattern.compile("(?m)^@(" + annotations + ")( //.*)?$").matcher(code).find();
    }

    /** Whether the class or this method has one of them. */
    public boolean isTagged(String annotations, String method) {
        String onMethod =
                "(?m)^ +@(" + annotations + ")( //.*)?\\n(.+\\n)*? +\\w[^=(\\n]* " + method + "\\(";
        return isTagged(annotations) || Pattern.compile(onMethod).matcher(code).find();
    }
}
