package io.apogeemq.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.config.ConfigException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A server finds its data, or refuses to start and names the remedy. */
class DataPlacesTest {
    private final Map<String, String> environment = new HashMap<>();

    @TempDir Path machine;
    private Path installation;
    private Path outside;
    private String userHome;

    private record Run(int exitCode, List<String> out, String err) {}

    private enum Server {
        BROKER("storePathRootDir", "data/store", "data/store/commitlog/00000000000000000000"),
        NAMESRV("kvConfigPath", "data/namesrv/kvConfig.json", "data/namesrv/kvConfig.json"),
        CONTROLLER("controllerStorePath", "data/controller", "data/controller/group.json");

        private final String key;
        private final String place;
        private final String file;

        Server(String key, String place, String file) {
            this.key = key;
            this.place = place;
            this.file = file;
        }

        ServerProgram program() {
            return switch (this) {
                case BROKER -> new BrokerMain();
                case NAMESRV -> new NamesrvMain();
                case CONTROLLER -> new ControllerMain();
            };
        }
    }

    @BeforeEach
    void install() throws IOException {
        machine = machine.toRealPath();
        installation = install("opt/new");
        Path home = Files.createDirectory(machine.resolve("home"));
        outside = home.resolve(".local/share/apogeemq");
        userHome = System.setProperty("user.home", home.toString());
    }

    @AfterEach
    void restoreProperties() {
        System.setProperty("user.home", userHome);
        System.clearProperty("apogeemq.calledIn");
    }

    @ParameterizedTest
    @EnumSource
    void newDataGoesOutsideTheInstallationWhereTheNextOneFindsIt(Server server) throws IOException {
        assertUses(outside, server);
        create(outside.resolve(server.file));

        installation = install("elsewhere/next");

        assertUses(outside, server);
    }

    @ParameterizedTest
    @EnumSource
    void existingDataStaysWhereItIs(Server server) throws IOException {
        create(installation.resolve(server.file));
        create(install("opt/old").resolve(server.file));

        assertUses(installation, server);
    }

    @Test
    void aDiskThatIsLinkedIntoTheInstallationGetsTheNewStore() throws IOException {
        Path disk = Files.createDirectory(machine.resolve("disk"));
        Files.createSymbolicLink(installation.resolve("data"), disk);

        assertUses(installation, Server.BROKER);
    }

    @ParameterizedTest
    @CsvSource({
        "BROKER, opt/old",
        "BROKER, opt/attic/old",
        "NAMESRV, opt/old",
        "CONTROLLER, opt/old"
    })
    void refusesBesideAnInstallationWithData(Server server, String folder) throws IOException {
        Path old = install(folder);
        create(old.resolve(server.file));

        assertRefuses(server, old.resolve(server.place));
    }

    @Test
    void alsoLooksBesideTheLinkThatItWasCalledBy() throws IOException {
        Path old = install("srv/mq.old");
        create(old.resolve(Server.BROKER.file));
        Path link = Files.createSymbolicLink(machine.resolve("srv/mq"), installation);
        System.setProperty("apogeemq.calledIn", link.toString());

        assertRefuses(Server.BROKER, old.resolve("data/store"));
    }

    @Test
    void refusesIfOnlyTheSettingsOfTheOldInstallationNameTheStore() throws IOException {
        Path store = machine.resolve("disk/store");
        create(store.resolve("config/topics.json"));
        Files.writeString(
                create(install("opt/old").resolve("conf/broker.conf")),
                "storePathRootDir=" + store);

        assertRefuses(Server.BROKER, store);
    }

    @ParameterizedTest
    @CsvSource({
        "BROKER, store, store/commitlog/00000000000000000000",
        "BROKER, store, store/config/consumerOffset.json",
        "BROKER, store, store/lost+found",
        "NAMESRV, namesrv/kvConfig.json, namesrv/kvConfig.json",
        "NAMESRV, namesrv/kvConfig.json, namesrv/.keep",
        "CONTROLLER, DLedgerController, DLedgerController/.keep"
    })
    void refusesBesideDataOrAVolumeInRocketMqsDefaultPlace(Server server, String place, String file)
            throws IOException {
        create(machine.resolve("home").resolve(file));

        assertRefuses(server, machine.resolve("home").resolve(place));
        environment.put("APOGEE_STATE_DIR", machine.resolve("of-the-image").toString());
        assertRefuses(server, machine.resolve("home").resolve(place));
    }

    /** Otherwise all groups would begin again. */
    @Test
    void refusesALogWhoseTablesAreInRocketMqsDefaultPlace() throws IOException {
        Path log = create(machine.resolve("disk/00000000000000000000")).getParent();
        create(machine.resolve("home/store/config/consumerOffset.json"));

        Run run = print(Server.BROKER, "storePathCommitLog=" + log);

        assertEquals(6, run.exitCode, run::toString);
        assertTrue(run.err.contains("storePathRootDir=" + machine.resolve("home/store")), run.err);
    }

    @Test
    void aStandaloneServerBeginsInItsInstallationUnlessItsDataIsElsewhere() throws Exception {
        var start =
                new ServerProgram.Start(
                        ServerMain.parse(new BrokerMain(), List.of()),
                        installation,
                        environment,
                        new Parts(),
                        new StartWarnings());
        var places = new DataPlaces(start, start.brokerSettings().resolve(), start.brokerFile());
        assertEquals(installation, places.ofStandalone());

        Path old = install("opt/old");
        create(old.resolve(Server.BROKER.file));
        create(old.resolve(Server.NAMESRV.file));
        String refusal = assertThrows(ConfigException.class, places::ofStandalone).getMessage();
        assertTrue(refusal.contains("storePathRootDir=" + old), refusal);

        Files.createDirectory(installation.resolve("data"));
        Files.move(old.resolve("data/store"), installation.resolve("data/store"));
        refusal = assertThrows(ConfigException.class, places::ofStandalone).getMessage();
        assertTrue(refusal.contains("mkdir -p " + installation.resolve("data/namesrv")), refusal);

        Files.createDirectory(installation.resolve("data/namesrv"));
        assertEquals(installation, places.ofStandalone());
    }

    @Test
    void aControllerSaysThatItCannotReadRocketMqsData() throws IOException {
        create(machine.resolve("home/jRaftController/raft_meta"));

        Run run = print(Server.CONTROLLER);

        assertEquals(6, run.exitCode, run::toString);
        assertTrue(run.err.contains("can't read"), run.err);
    }

    @Test
    void aNameServerChecksTheDataOfItsControllerAndItsSavedSettings() throws IOException {
        Path old = install("opt/old");
        create(old.resolve(Server.CONTROLLER.file));
        assertEquals(0, print(Server.NAMESRV).exitCode);

        String refusal = print(Server.NAMESRV, "enableControllerInNamesrv=true").err;
        assertTrue(refusal.contains("controllerStorePath=" + old), refusal);

        create(old.resolve("data/namesrv/namesrv.properties"));
        assertTrue(print(Server.NAMESRV).err.contains("configStorePath=" + old));
    }

    @Test
    void aNameServerReadsTheSettingsThatItHasSavedOutside() throws IOException {
        Files.writeString(
                create(outside.resolve("data/namesrv/namesrv.properties")), "listenPort=9999");

        assertTrue(print(Server.NAMESRV).out.contains("listenPort=9999"));
    }

    /** As when a server that was started by hand gets its systemd unit. */
    @ParameterizedTest
    @EnumSource
    void refusesAnEmptyStateDirectoryBesideTheDataOfTheInstallation(Server server)
            throws IOException {
        Path state = machine.resolve("state");
        environment.put("APOGEE_STATE_DIR", state.toString());
        assertUses(state, server);

        create(installation.resolve(server.file));
        assertRefuses(server, installation.resolve(server.place));

        create(state.resolve(server.file));
        assertUses(state, server);
    }

    @Test
    void theStateDirectoryOfTheNameServersUnitIsNoUnusedVolume() throws IOException {
        Path state = Files.createDirectory(machine.resolve("home/namesrv"));
        environment.put("APOGEE_STATE_DIR", state.toString());

        assertUses(state, Server.NAMESRV);
    }

    @Test
    void doesNotChooseBetweenTwoStores() throws IOException {
        create(installation.resolve(Server.BROKER.file));
        create(outside.resolve(Server.BROKER.file));

        assertRefuses(Server.BROKER, outside.resolve("data/store"));
    }

    @Test
    void anExistingStoreStartsBesideRocketMqsWithAWarning() throws IOException {
        create(installation.resolve(Server.BROKER.file));
        create(machine.resolve("home/store/config/topics.json"));

        assertUses(installation, Server.BROKER);
        assertTrue(
                print(Server.BROKER).err.contains("storePathRootDir=" + machine + "/home/store"));
    }

    private void assertUses(Path stateDir, Server server) {
        Run run = print(server);
        assertTrue(
                run.out.contains(server.key + "=" + stateDir.resolve(server.place)), run::toString);
    }

    /** The refusal names a setting, which lifts it. */
    private void assertRefuses(Server server, Path data) {
        Run run = print(server);
        String remedy = server.key + "=" + data;

        assertEquals(6, run.exitCode, run::toString);
        assertTrue(run.err.contains(remedy), run.err);
        Run lifted = print(server, remedy);
        assertTrue(lifted.out.contains(remedy), lifted::toString);
        assertFalse(lifted.err.contains(server.key), lifted.err);
    }

    private Path install(String folder) throws IOException {
        create(machine.resolve(folder).resolve("lib/apogeemq-common-1.jar"));
        return machine.resolve(folder);
    }

    private static Path create(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        return Files.createFile(file);
    }

    private Run print(Server server, String... words) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        String[] args = Stream.concat(Stream.of("-p"), Stream.of(words)).toArray(String[]::new);
        int exitCode =
                new ServerMain(
                                installation,
                                environment,
                                new PrintStream(out, true, UTF_8),
                                new PrintStream(err, true, UTF_8))
                        .exitCode(server.program(), args);
        return new Run(exitCode, out.toString(UTF_8).lines().toList(), err.toString(UTF_8));
    }
}
