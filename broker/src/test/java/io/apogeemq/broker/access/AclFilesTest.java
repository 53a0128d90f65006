package io.apogeemq.broker.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.error.MqException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AclFilesTest {
    @TempDir Path conf;

    @Test
    void aFileCountsOnceItHasStoppedChanging() throws IOException {
        AclFiles files = AclFiles.load(write("plain_acl.yml", "one"));

        write("plain_acl.yml", "half");
        files.poll();
        write("plain_acl.yml", "complete");
        files.poll();
        assertEquals(List.of("one"), names(files));

        files.poll();
        assertEquals(List.of("complete"), names(files));
    }

    @Test
    void aBrokenEmptyOrMissingFileKeepsItsRules() throws IOException {
        Path main = write("plain_acl.yml", "one");
        AclFiles files = AclFiles.load(main);

        Files.writeString(main, "accounts:\n  - accessKey: [\n");
        assertKept(files, main + ":3: ");
        Files.writeString(main, "");
        assertKept(files, main + ": the file is empty");
        Files.delete(main);
        assertKept(files, main + ": there is no such file");

        write("plain_acl.yml", "two");
        settle(files);
        assertEquals(List.of("two"), names(files));
        assertEquals("", files.problem());
    }

    @Test
    void anErrorInOneFileDelaysNoRevocationInAnother() throws IOException {
        write("acl/team/b.yaml", "b");
        write("acl/a.yml", "a");
        write("acl/a.yml.bak", "backup");
        AclFiles files = AclFiles.load(write("plain_acl.yml", "main"));
        assertEquals(List.of("main", "a", "b"), names(files));

        Files.writeString(conf.resolve("plain_acl.yml"), "\t");
        Files.delete(conf.resolve("acl/a.yml"));
        settle(files);

        assertEquals(List.of("main", "b"), names(files));
        assertThrows(MqException.class, () -> files.change(all -> all));
    }

    @Test
    void followsTheLinksThatKubernetesSwaps() throws IOException {
        write("acl/..1/a.yml", "one");
        write("acl/..2/a.yml", "two");
        Path data = Files.createSymbolicLink(conf.resolve("acl/..data"), Path.of("..1"));
        Files.createSymbolicLink(conf.resolve("acl/a.yml"), Path.of("..data/a.yml"));
        AclFiles files = AclFiles.load(conf.resolve("plain_acl.yml"));
        assertEquals(List.of("one"), names(files));

        Files.move(
                Files.createSymbolicLink(conf.resolve("acl/..next"), Path.of("..2")),
                data,
                StandardCopyOption.ATOMIC_MOVE);
        settle(files);

        assertEquals(List.of("two"), names(files));
    }

    @Test
    void aStartNeedsAGoodFile() throws IOException {
        Path main = conf.resolve("plain_acl.yml");
        assertThrows(MqException.class, () -> AclFiles.load(main));

        Files.writeString(main, "accounts: [a]");
        assertThrows(MqException.class, () -> AclFiles.load(main));
    }

    private static void assertKept(AclFiles files, String problem) {
        settle(files);
        assertEquals(List.of("one"), names(files));
        assertTrue(files.problem().startsWith(problem), files.problem());
    }

    private static void settle(AclFiles files) {
        files.poll();
        files.poll();
    }

    private static List<String> names(AclFiles files) {
        return files.current().stream()
                .flatMap(it -> it.accounts().stream())
                .map(Account::name)
                .toList();
    }

    private Path write(String name, String account) throws IOException {
        Path file = conf.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(
                file, "accounts:\n  - accessKey: " + account + "\n    secretKey: 12345678\n");
    }
}
