package io.apogeemq.broker.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.User;
import io.apogeemq.common.error.MqException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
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

    @Test
    @GateOnly
    void largeFilesAreReplacedOrRefusedWithoutExhaustingTheHeap()
            throws IOException, InterruptedException {
        Path output = conf.resolve("output");
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx64m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                InSmallHeap.class.getName(),
                                conf.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertEquals(0, process.waitFor(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    /** A quarter of the default heap, and of 2,000 accounts with 90 entries each. */
    static final class InSmallHeap {
        private InSmallHeap() {}

        public static void main(String[] args) throws IOException {
            Path main = Path.of(args[0], "plain_acl.yml");
            AclFiles files = AclFiles.load(Files.writeString(main, accounts("old")));
            List<User> before = users(files);
            Files.writeString(main, accounts("newer"));
            settle(files);
            List<User> after = users(files);
            assertEquals("", files.problem());
            assertEquals("old0 newer0", before.get(0).name() + " " + after.get(0).name());

            Path second = Files.createDirectories(main.resolveSibling("acl")).resolve("b.yml");
            Files.writeString(second, accounts("more"));
            settle(files);
            assertTrue(files.problem().contains("a quarter of the heap"), files.problem());
            Files.writeString(second, "a: [" + "b,".repeat(1 << 20) + "]");
            settle(files);
            assertTrue(files.problem().startsWith(second + ":1: this heap"), files.problem());
            assertEquals(after.size(), names(files).size());
        }

        private static List<User> users(AclFiles files) {
            return files.current().get(0).accounts().stream().map(Account::toUser).toList();
        }

        private static String accounts(String prefix) {
            var text = new StringBuilder("accounts:\n");
            for (int account = 0; account < 500; account++) {
                text.append(
                        "- accessKey: "
                                + prefix
                                + account
                                + "\n  secretKey: 12345678\n  topicPerms:\n");
                for (int topic = 0; topic < 90; topic++) {
                    text.append("  - t" + account + "-" + topic + "=PUB\n");
                }
            }
            return text.toString();
        }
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
