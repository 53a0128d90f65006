package io.apogeemq.rules;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What compiled programs rely on, as text: each type on a line, and below it, indented, its kind,
 * supertypes and members with their erased signatures.
 *
 * <p>The API is what is public in {@code client} and {@code common}, the entry classes of servers and
 * store, {@code ClientTls}, and the values that any of these take or return. The adapters in
 * {@code client.telemetry} load only with the application's libraries, so {@code TelemetryTest} guards them.
 */
final class ApiSignatures {
    private static final String ROOT = "io.apogeemq.";
    private static final String ABSTRACT = "abstract ";
    private static final String EXTENSIBLE = "extensible";
    private static final Pattern API =
            Pattern.compile(
                    "io/apogeemq/(?!client/telemetry/)((client|common)/.*|(broker|namesrv|store|server)/[^/]*|remoting/tls/ClientTls)\\.class");
    private static final Pattern VALUE_CLASSES =
            Pattern.compile(
                    ".*\\.(remoting\\.protocol\\..*|RemotingCommand|ReadResult|QueueRead|HostAddress)");
    private static final Pattern USUAL_PACKAGES =
            Pattern.compile("^(java\\.([a-z]+\\.)+|io\\.apogeemq\\.)");
    private static final Set<String> OF_EVERY_OBJECT =
            Set.of("equals(Object) boolean", "hashCode() int", "toString() String");

    private ApiSignatures() {}

    /** Adds a release to the file. Arguments: the file, then our jars, which are on the class path. */
    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        Set<Class<?>> types = new HashSet<>();
        for (int i = 1; i < arguments.length; i++) {
            try (JarFile jar = new JarFile(arguments[i])) {
                for (String name : jar.stream().map(JarEntry::getName).toList()) {
                    if (API.matcher(name).matches()) {
                        collect(
                                load(
                                        name.substring(ROOT.length(), name.lastIndexOf('.'))
                                                .replace('/', '.')),
                                types);
                    }
                }
            }
        }
        Path file = Path.of(arguments[0]);
        Map<String, Set<String>> api = read(file);
        for (Class<?> type : types) {
            api.computeIfAbsent(type.getName().substring(ROOT.length()), name -> new TreeSet<>())
                    .addAll(of(type));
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
    static Set<String> of(Class<?> type) {
        Set<String> signatures = new TreeSet<>();
        if (isVisible(type)) {
            signatures.add(type.isInterface() ? "interface" : type.isEnum() ? "enum" : "class");
        }
        if (!Modifier.isFinal(type.getModifiers()) && !type.isSealed()) {
            signatures.add(EXTENSIBLE);
        }
        parents(type)
                .filter(ApiSignatures::isVisible)
                .filter(parent -> !Set.of(Object.class, Record.class, Enum.class).contains(parent))
                .forEach(parent -> signatures.add("is " + name(parent, type)));
        members(type).forEach(member -> signatures.add(signature(member, type)));
        signatures.removeAll(OF_EVERY_OBJECT);
        return signatures;
    }

    /** How the type breaks programs that were compiled against these signatures. */
    static List<String> breaks(Class<?> type, Set<String> released) {
        Set<String> offered = of(type);
        parents(type).forEach(parent -> inherit(parent, type, offered));
        List<String> breaks = new ArrayList<>();
        for (String signature : released) {
            if (!offered.contains(signature)
                    && !offered.contains(signature.replace(ABSTRACT, ""))) {
                breaks.add("lost " + signature);
            }
        }
        for (String signature : of(type)) {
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

    /** Adds the type, and those of ours that a program meets through it. */
    static void collect(Class<?> type, Set<Class<?>> types) {
        if (isVisible(type) && types.add(type)) {
            members(type).flatMap(ApiSignatures::typesOf).forEach(met -> collectValues(met, types));
            if (type.isSealed()) {
                Stream.of(type.getPermittedSubclasses()).forEach(each -> collect(each, types));
            }
        }
    }

    private static Stream<Type> typesOf(Member member) {
        if (member instanceof Field field) {
            return Stream.of(field.getGenericType());
        }
        Stream<Type> taken = Stream.of(((Executable) member).getGenericParameterTypes());
        return member instanceof Method method
                ? Stream.concat(taken, Stream.of(method.getGenericReturnType()))
                : taken;
    }

    private static void collectValues(Type met, Set<Class<?>> types) {
        if (met instanceof ParameterizedType generic) {
            collectValues(generic.getRawType(), types);
            Stream.of(generic.getActualTypeArguments()).forEach(each -> collectValues(each, types));
        } else if (met instanceof WildcardType wildcard) {
            Stream.of(wildcard.getUpperBounds(), wildcard.getLowerBounds())
                    .flatMap(Stream::of)
                    .forEach(bound -> collectValues(bound, types));
        } else if (met instanceof Class<?> type && type.isArray()) {
            collectValues(type.getComponentType(), types);
        } else if (met instanceof Class<?> type && isValue(type)) {
            collect(type, types);
        }
    }

    /** The parts of a server that its entry class hands to other modules are no API. */
    private static boolean isValue(Class<?> type) {
        return type.getName().startsWith(ROOT)
                && (type.isRecord()
                        || type.isEnum()
                        || type.isSealed()
                        || VALUE_CLASSES.matcher(type.getName()).matches());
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
