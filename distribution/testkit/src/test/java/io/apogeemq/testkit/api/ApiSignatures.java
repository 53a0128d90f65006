package io.apogeemq.testkit.api;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What compiled programs rely on, as text: each type on a line, and below it, indented, its kind,
 * supertypes and members with their erased signatures.
 */
final class ApiSignatures {
    private static final String ROOT = "io.apogeemq.";
    private static final String ABSTRACT = "abstract ";
    private static final String EXTENSIBLE = "extensible";
    private static final Pattern USUAL_PACKAGES =
            Pattern.compile("^(java\\.([a-z]+\\.)+|io\\.apogeemq\\.)");
    private static final Set<String> OF_EVERY_OBJECT =
            Set.of("equals(Object) boolean", "hashCode() int", "toString() String");

    private ApiSignatures() {}

    /** Records the types, without the members that take or return other types of ours. */
    static void write(Path file, Set<Class<?>> types) throws IOException {
        Map<String, Set<String>> api = new TreeMap<>();
        for (Class<?> type : types) {
            api.put(
                    type.getName().substring(ROOT.length()),
                    of(type, met -> !met.getName().startsWith(ROOT) || types.contains(met)));
        }
        List<String> lines = new ArrayList<>();
        api.forEach(
                (type, signatures) -> {
                    lines.add(type);
                    signatures.forEach(signature -> lines.add(" " + signature));
                });
        Files.write(file, lines);
    }

    /** The signatures in a file, by type. */
    static Map<String, Set<String>> read(Path file) throws IOException {
        Map<String, Set<String>> api = new TreeMap<>();
        Set<String> signatures = new TreeSet<>();
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith(" ")) {
                signatures.add(line.substring(1));
            } else {
                signatures = api.computeIfAbsent(line, type -> new TreeSet<>());
            }
        }
        return api;
    }

    static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(ROOT + name, false, ApiSignatures.class.getClassLoader());
    }

    /** The signatures of a type, without the members that it inherits. */
    private static Set<String> of(Class<?> type, Predicate<Class<?>> mayBeNamed) {
        Set<String> signatures = new TreeSet<>();
        if (isVisible(type)) {
            signatures.add(type.isInterface() ? "interface" : type.isEnum() ? "enum" : "class");
        }
        if (!Modifier.isFinal(type.getModifiers()) && !type.isSealed()) {
            signatures.add(EXTENSIBLE);
        }
        parents(type)
                .filter(ApiSignatures::isVisible)
                .filter(mayBeNamed)
                .filter(parent -> !Set.of(Object.class, Record.class, Enum.class).contains(parent))
                .forEach(parent -> signatures.add("is " + name(parent, type)));
        members(type)
                .filter(member -> typesOf(member).allMatch(mayBeNamed))
                .forEach(member -> signatures.add(signature(member, type)));
        signatures.removeAll(OF_EVERY_OBJECT);
        return signatures;
    }

    /** How the type breaks programs that were compiled against these signatures. */
    static List<String> breaks(Class<?> type, Set<String> released) {
        Set<String> offered = of(type, any -> true);
        parents(type).forEach(parent -> inherit(parent, type, offered));
        List<String> breaks = new ArrayList<>();
        for (String signature : released) {
            if (!offered.contains(signature)
                    && !offered.contains(signature.replace(ABSTRACT, ""))) {
                breaks.add("lost " + signature);
            }
        }
        for (String signature : of(type, any -> true)) {
            if (released.contains(EXTENSIBLE)
                    && signature.startsWith(ABSTRACT)
                    && !released.contains(signature)) {
                breaks.add("demands " + signature);
            }
        }
        return breaks;
    }

    private static void inherit(Class<?> parent, Class<?> heir, Set<String> offered) {
        offered.add("is " + name(parent, heir));
        members(parent)
                .filter(member -> member instanceof Method || member instanceof Field)
                .forEach(member -> offered.add(signature(member, heir)));
        parents(parent).forEach(next -> inherit(next, heir, offered));
    }

    private static Stream<Class<?>> typesOf(Member member) {
        if (member instanceof Field field) {
            return Stream.of(field.getType());
        }
        Stream<Class<?>> taken = Stream.of(((Executable) member).getParameterTypes());
        return member instanceof Method method
                ? Stream.concat(taken, Stream.of(method.getReturnType()))
                : taken;
    }

    private static boolean isVisible(Class<?> type) {
        return type == null
                || (Modifier.isPublic(type.getModifiers()) && isVisible(type.getEnclosingClass()));
    }

    private static Stream<Class<?>> parents(Class<?> type) {
        return Stream.concat(
                Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    }

    private static Stream<Member> members(Class<?> type) {
        return Stream.<Member[]>of(
                        type.getDeclaredConstructors(),
                        type.getDeclaredMethods(),
                        type.getDeclaredFields())
                .flatMap(Stream::of)
                .filter(member -> !member.isSynthetic())
                .filter(
                        member ->
                                (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED))
                                        != 0);
    }

    private static String signature(Member member, Class<?> owner) {
        String modifiers =
                Modifier.toString(
                        member.getModifiers()
                                & (Modifier.STATIC | Modifier.ABSTRACT | Modifier.PROTECTED));
        String text;
        if (member instanceof Field field) {
            text = field.getName() + " " + name(field.getType(), owner);
        } else {
            String parameters =
                    Stream.of(((Executable) member).getParameterTypes())
                            .map(type -> name(type, owner))
                            .collect(joining(",", "(", ")"));
            text =
                    member instanceof Method method
                            ? method.getName()
                                    + parameters
                                    + " "
                                    + name(method.getReturnType(), owner)
                            : "new" + parameters;
        }
        return (modifiers + " " + text).strip();
    }

    /** Types of the JDK and of the owner's package go without their package. */
    private static String name(Class<?> type, Class<?> owner) {
        return type.getPackageName().equals(owner.getPackageName())
                ? type.getTypeName().substring(type.getPackageName().length() + 1)
                : USUAL_PACKAGES.matcher(type.getTypeName()).replaceFirst("");
    }
}
