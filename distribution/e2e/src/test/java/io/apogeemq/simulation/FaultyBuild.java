package io.apogeemq.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** A second copy of all our classes, in which the servers are compiled with every {@link Mistake}. */
final class FaultyBuild extends ClassLoader {
    private static final Path SOURCES = Path.of("../../broker/src/main/java/io/apogeemq/broker");
    private static final Path NODE_SOURCES = Path.of("../server/src/main/java/io/apogeemq");
    private static final String PROPERTY = "simulation.mistake";

    /** A seed or a script in this build. */
    interface Play {
        void run() throws ReflectiveOperationException;
    }

    private final Path directory;

    FaultyBuild(Path directory) throws IOException {
        super(FaultyBuild.class.getClassLoader());
        this.directory = directory;
        Set<String> edited = new TreeSet<>();
        for (Mistake mistake : Mistake.values()) {
            for (Mistake.Edit edit : mistake.edits()) {
                edited.add(plant(mistake, edit).toString());
            }
        }
        String[] arguments =
                Stream.concat(
                                Stream.of(
                                        "-proc:none",
                                        "-encoding",
                                        "UTF-8",
                                        "-d",
                                        directory.toString()),
                                edited.stream())
                        .toArray(String[]::new);
        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments) != 0) {
            throw new AssertionError("the mistakes don't compile");
        }
    }

    private Path plant(Mistake mistake, Mistake.Edit edit) throws IOException {
        Path original =
                (edit.source().startsWith("node/") ? NODE_SOURCES : SOURCES)
                        .resolve(edit.source() + ".java");
        Path copy = directory.resolve(original.getFileName());
        Matcher piece =
                Pattern.compile(edit.piece(), Pattern.LITERAL)
                        .matcher(Files.readString(Files.exists(copy) ? copy : original));
        if (!piece.find()) {
            throw new AssertionError(original + " has changed: adapt " + mistake);
        }
        String isTried = "\"%s\".equals(System.getProperty(\"%s\"))".formatted(mistake, PROPERTY);
        return Files.writeString(
                copy, piece.replaceFirst(edit.replacement().replace("WRONG", isTried)));
    }

    /** Returns what the simulation has noticed while a mistake was switched on. */
    static Optional<Throwable> failureWith(Mistake mistake, Play play)
            throws ReflectiveOperationException {
        System.setProperty(PROPERTY, mistake.name());
        try {
            return failureOf(play);
        } finally {
            System.clearProperty(PROPERTY);
        }
    }

    static Optional<Throwable> failureOf(Play play) throws ReflectiveOperationException {
        try {
            play.run();
            return Optional.empty();
        } catch (InvocationTargetException e) {
            return Optional.of(Objects.requireNonNullElse(e.getCause().getCause(), e.getCause()));
        }
    }

    void playSeed(Class<?> scenario, long seed) throws ReflectiveOperationException {
        Method play =
                loadClass(scenario.getName()).getDeclaredMethod("play", long.class, boolean.class);
        play.setAccessible(true);
        play.invoke(null, seed, false);
    }

    /** Only for a test that needs no set-up by JUnit. */
    void runTest(Class<?> type, String method) throws ReflectiveOperationException {
        Class<?> copy = loadClass(type.getName());
        Constructor<?> constructor = copy.getDeclaredConstructor();
        Method test = copy.getDeclaredMethod(method);
        constructor.setAccessible(true);
        test.setAccessible(true);
        test.invoke(constructor.newInstance());
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
            throws ClassNotFoundException {
        if (!name.startsWith("io.apogeemq.") || findLoadedClass(name) != null) {
            return super.loadClass(name, resolve);
        }
        String file = name.replace('.', '/') + ".class";
        Path faulty = directory.resolve(file);
        try (InputStream in =
                Files.exists(faulty) ? Files.newInputStream(faulty) : getResourceAsStream(file)) {
            byte[] code = in.readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
