package io.apogeemq.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.cli.MqAdmin;
import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.common.Live;
import io.apogeemq.store.archive.FolderStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The modes of the folders that servers and tools write. */
@Live
@DisabledOnOs(OS.WINDOWS)
class ClosedFoldersTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);

    @TempDir Path home;
    private Programs programs;

    @BeforeEach
    void prepare() {
        programs = new Programs(home);
    }

    @AfterEach
    void stop() {
        programs.close();
    }

    @Test
    void storesBackupsRestoresAndExportsAreClosed() throws IOException {
        programs.standalone(Map.of(), "storePathCommitLog=" + home.resolve("log"));

        admin("sendMessage", "-t", "TBW102", "-p", "private");
        admin("backup", "-b", "127.0.0.1:" + programs.brokerPort, "-d", path("backups"));
        admin("exportMetadata", "-c", "DefaultCluster", "-f", path("export"));
        String[] restore = {"restore", path("restored"), "--from", path("backups/broker-a")};
        assertEquals(0, MqStore.run(restore, out, out), this::printed);

        for (String name :
                List.of("store", "log", "backups", "backups/broker-a", "export", "restored")) {
            assertEquals("700", mode(home.resolve(name)), name);
        }
    }

    /** The second and third are volumes of fsGroup and of the image. The operator has chosen the fourth. */
    @ParameterizedTest
    @CsvSource({"755, 700", "2775, 2770", "775, 770", "750, 750", "777, 700"})
    void aStartClosesAStoreThatIsOpenButKeepsAGroupThatSharesIt(String before, String after)
            throws IOException {
        Path store = folder("store", before);

        programs.broker();

        assertEquals(after, mode(store));
    }

    @Test
    void inAFolderThatIsSharedWithAllTheFoldersWithMessagesAreClosed() throws IOException {
        Path store = folder("store", "1777");
        folder("store/config", "755");

        programs.broker();

        assertEquals("1777", mode(store));
        for (String name : List.of("commitlog", "config")) {
            assertEquals("700", mode(store.resolve(name)), name);
        }
    }

    @Test
    void anArchiveClosesItsOwnFoldersAndLeavesThatOfTheOperator() throws IOException {
        Path root = folder("archive", "755");

        new FolderStore(root).put("cluster/broker-a/object", List.of(new byte[1]));

        assertEquals("755", mode(root));
        assertEquals("700", mode(root.resolve("cluster")));
    }

    private void admin(String command, String... options) {
        String[] args = new String[options.length + 1];
        args[0] = command;
        System.arraycopy(options, 0, args, 1, options.length);
        var environment = Map.of("NAMESRV_ADDR", "127.0.0.1:" + programs.nameServerPort);
        assertEquals(0, MqAdmin.run(args, out, out, environment), this::printed);
    }

    private String printed() {
        return printed.toString(StandardCharsets.UTF_8);
    }

    private String path(String name) {
        return home.resolve(name).toString();
    }

    private Path folder(String name, String mode) throws IOException {
        Path folder = Files.createDirectory(home.resolve(name));
        return Files.setAttribute(folder, "unix:mode", Integer.parseInt(mode, 8));
    }

    private static String mode(Path folder) throws IOException {
        return Integer.toOctalString((Integer) Files.getAttribute(folder, "unix:mode") & 07777);
    }
}
