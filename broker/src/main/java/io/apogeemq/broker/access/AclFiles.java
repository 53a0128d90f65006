package io.apogeemq.broker.access;

import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.io.OperatorFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/**
 * RocketMQ 4's ACL files: {@code plain_acl.yml}, then the YAML files in the folder {@code acl} beside it. A file with an
 * error keeps its last good content. They are polled, which also sees a symbolic link that is swapped.
 *
 * <p>Threads: safe for any thread but io threads; {@code lock} orders reading and writing.
 */
final class AclFiles {
    private static final Logger log = LoggerFactory.getLogger(AclFiles.class);

    static final int MAX_FILES = 100;

    private static final int MAX_FOLDER_DEPTH = 4;

    /** For the accounts of all files. During a change, the old ones and the new ones are in the heap. */
    private static final long ROOM_BYTES = Runtime.getRuntime().maxMemory() / 4;

    private final Optional<Path> main;
    private final Logger readings;
    private final ReentrantLock lock = new ReentrantLock();
    private Map<Path, String> seen =
            Map.of(); // guarded by lock; the state of each file at the last poll
    private Map<Path, String> loaded = Map.of(); // guarded by lock
    private volatile List<AclFile> files = List.of(); // written under lock
    private volatile String problem = ""; // the same

    private AclFiles(Optional<Path> main, Logger readings) {
        this.readings = readings;
        this.main = main;
    }

    /** For a broker that reads none. */
    static AclFiles none() {
        return new AclFiles(Optional.empty(), log);
    }

    /** @throws MqException if there is no file, or one has an error */
    static AclFiles load(Path main) {
        return load(main, log);
    }

    /** The same without a word in the log, for a check that is made all the time. */
    static AclFiles loadQuietly(Path main) {
        return load(main, NOPLogger.NOP_LOGGER);
    }

    private static AclFiles load(Path main, Logger readings) {
        var files = new AclFiles(Optional.of(main.toAbsolutePath().normalize()), readings);
        files.reload(true);
        if (!files.problem.isEmpty()) {
            throw new MqException(ErrorCategory.CALLER, files.problem);
        }
        return files;
    }

    /** Whether the main file, or the folder beside it, exists. */
    static boolean areAt(Path main) {
        return Files.exists(main) || Files.isDirectory(main.resolveSibling("acl"));
    }

    /** Empty if none is read. */
    Optional<Path> mainPath() {
        return main;
    }

    /** In the order in which they count. */
    List<AclFile> current() {
        return files;
    }

    /** Why old content is in force; empty if none is. */
    String problem() {
        return problem;
    }

    /** Reads the files that have changed, once two polls find them the same: half of a file may lack a DENY. */
    void poll() {
        String before = problem;
        reload(false);
        if (!problem.isEmpty() && !problem.equals(before)) {
            log.error("an ACL file has an error, its previous rules stay in force: {}", problem);
        }
    }

    /**
     * Rewrites files, which loses their comments.
     *
     * @param edit gets all files, and returns those to write
     */
    void change(Function<List<AclFile>, List<AclFile>> edit) {
        lock.lock();
        try {
            reload(true);
            if (!problem.isEmpty()) {
                throw new MqException(
                        ErrorCategory.CALLER, "nothing was changed, mend this first: " + problem);
            }
            List<AclFile> changed = edit.apply(files);
            try {
                changed.forEach(this::write);
            } finally {
                reload(true);
            }
        } finally {
            lock.unlock();
        }
    }

    private void write(AclFile file) {
        byte[] content = AclFileWriter.write(file);
        long room = ROOM_BYTES - heapBytes(files, path -> !path.equals(file.path()));
        AclFileReader.read(file.path(), content, room, warning -> {}); // within the limits
        try {
            if (!Files.exists(file.path())
                    && file.path()
                            .getFileSystem()
                            .supportedFileAttributeViews()
                            .contains("posix")) {
                Files.createFile(
                        file.path(),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
            }
            new OperatorFile(file.path()).replace(content);
        } catch (IOException e) {
            throw new MqException(
                    ErrorCategory.FAULT,
                    "'" + file.path() + "' can't be written, edit it by hand: " + e,
                    e);
        }
    }

    private void reload(boolean isAtOnce) {
        lock.lock();
        try {
            Map<Path, String> now = states();
            boolean isSettled = isAtOnce || now.equals(seen);
            seen = now;
            if (now.isEmpty() && isSettled) {
                loaded = now;
                problem =
                        main.orElseThrow()
                                + ": there is no such file; create it, or name another one with plainAclFile";
            } else if (isSettled && !now.equals(loaded)) {
                read(now);
            }
        } catch (IOException | UncheckedIOException e) {
            loaded = Map.of();
            problem =
                    main.orElseThrow().getParent()
                            + ": the ACL files can't be listed: "
                            + e.getMessage();
        } finally {
            lock.unlock();
        }
    }

    private void read(Map<Path, String> now) {
        List<AclFile> next = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        Set<Path> later = new HashSet<>(now.keySet());
        for (Path path : now.keySet()) {
            later.remove(path);
            Optional<AclFile> old = files.stream().filter(it -> it.path().equals(path)).findFirst();
            if (old.isPresent() && problem.isEmpty() && now.get(path).equals(loaded.get(path))) {
                next.add(old.get());
                continue;
            }
            try {
                long used = heapBytes(next, any -> true) + heapBytes(files, later::contains);
                next.add(read(path, old, ROOM_BYTES - used));
            } catch (MqException e) {
                problems.add(e.getMessage());
                old.ifPresent(next::add);
            }
        }
        try {
            AddressSet.of(next.stream().map(it -> it.whiteAddresses().toString()).toList());
            files = List.copyOf(next);
        } catch (MqException tooMany) {
            problems.add(main.orElseThrow() + ": in all ACL files, " + tooMany.getMessage());
        }
        loaded = now;
        problem = String.join("; ", problems);
    }

    private static long heapBytes(List<AclFile> files, Predicate<Path> counts) {
        return files.stream()
                .filter(it -> counts.test(it.path()))
                .mapToLong(AclFile::heapBytes)
                .sum();
    }

    private AclFile read(Path path, Optional<AclFile> old, long roomBytes) {
        try (InputStream in = Files.newInputStream(path)) {
            Optional<AclFile> file =
                    AclFileReader.read(
                            path, in.readNBytes(YamlFile.MAX_BYTES + 1), roomBytes, readings::warn);
            if (file.isEmpty() && old.isPresent() && !old.get().equals(AclFile.empty(path))) {
                // as a full disk leaves it
                throw new MqException(
                        ErrorCategory.CALLER,
                        path + ": the file is empty; to have no accounts, write 'accounts: []'");
            }
            AclFile content = file.orElse(AclFile.empty(path));
            if (!old.equals(Optional.of(content))) {
                readings.info(
                        "read an ACL file file={} accounts={}", path, content.accounts().size());
            }
            return content;
        } catch (IOException e) {
            throw new MqException(ErrorCategory.CALLER, path + ": the file can't be read: " + e, e);
        }
    }

    /** For each file, a text that changes with its content or its permissions. */
    private Map<Path, String> states() throws IOException {
        List<Path> paths = new ArrayList<>();
        main.filter(Files::isRegularFile).ifPresent(paths::add);
        Path folder = main.orElseThrow().resolveSibling("acl");
        if (Files.isDirectory(folder)) {
            try (Stream<Path> all =
                    Files.walk(folder, MAX_FOLDER_DEPTH, FileVisitOption.FOLLOW_LINKS)) {
                all.filter(it -> isAclFile(folder.relativize(it)) && Files.isRegularFile(it))
                        .sorted()
                        .forEach(paths::add);
            }
        }
        if (paths.size() > MAX_FILES) {
            throw new IOException("there are more than " + MAX_FILES);
        }
        Map<Path, String> states = new LinkedHashMap<>();
        for (Path path : paths) {
            var file = Files.readAttributes(path, BasicFileAttributes.class);
            states.put(
                    path,
                    file.fileKey()
                            + " "
                            + file.lastModifiedTime()
                            + " "
                            + file.size()
                            + " "
                            + Files.isReadable(path));
        }
        return states;
    }

    /** Hidden names are those of editors, and of the versions that Kubernetes keeps of a mounted folder. */
    private static boolean isAclFile(Path relative) {
        for (Path name : relative) {
            if (name.toString().startsWith(".")) {
                return false;
            }
        }
        return relative.toString().endsWith(".yml") || relative.toString().endsWith(".yaml");
    }
}
