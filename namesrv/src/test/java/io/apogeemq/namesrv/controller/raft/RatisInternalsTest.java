package io.apogeemq.namesrv.controller.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.lang.reflect.Proxy;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pins the classes of Ratis on whose inner workings we rely. No signature shows a changed lock or rule, so it compares checksums. */
class RatisInternalsTest {
    private static final String CLASSES =
            """
            e9b29894 | impl/RaftServerImpl | RatisSettings sets two fields. EarlyVotes takes its lock and forges appends.
            e74bad18 | impl/RaftServerProxy | RaftNode goes around its executor.
            2f88858e | impl/ServerState | EarlyVotes stores a vote that it reads only at a start. LoggedMembers calls it.
            44186ad4 | impl/ConfigurationManager | LoggedMembers adds again what it has dropped.
            8fd390f4 | impl/ServerImplUtils | RaftLink keeps it from taking new entries for a repeat.
            ff0bea90 | impl/VoteContext | EarlyVotes copies its rules.
            022bdc7b | impl/LeaderElection | RaftLink rewrites the votes that it counts. RatisThreads knows its name.
            1502102a | impl/FollowerState | It asks RatisSettings for each timeout. RatisThreads knows its name.
            571f3f5a | impl/LeaderStateImpl | LeaderAppends steps down where it does not. RatisThreads knows its name.
            9cd480c5 | impl/RoleInfo | Departure leaves a candidate without an election.
            f85b5770 | impl/RaftConfigurationImpl | Roster counts majorities as it does.
            9c1e17c0 | impl/FollowerInfoImpl | LeaderAppends lowers the match index through the snapshot index.
            72b0a051 | impl/SnapshotInstallationHandler | GroupStateMachine and LoggedMembers follow the order of its steps.
            77c65b4d | impl/StateMachineUpdater | It reloads GroupStateMachine only while that is paused.
            7b6de644 | leader/LogAppenderBase | LeaderAppends repeats its requests as heartbeats.
            e785b375 | leader/LogAppenderDefault | LeaderAppends rewrites its replies, and has it repeat a failed call.
            bbb7a595 | raftlog/segmented/SegmentedRaftLog | EarlyVotes writes the vote file through it.
            3299d841 | raftlog/segmented/LogSegmentStartEnd | SnapshotCheck reads the names of log files.
            c3293516 | storage/RaftStorageImpl | GroupIdentity parses its file of members.
            8f68b9d4 | storage/RaftStorageDirectoryImpl | GroupIdentity and Divergence know its paths.
            """;

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = CLASSES)
    void aClassThatWeReachIntoIsUnchanged(String checksum, String name, String use)
            throws Exception {
        var location = ServerImplUtils.class.getProtectionDomain().getCodeSource().getLocation();
        var crc = new CRC32();
        try (var jar = new ZipFile(new File(location.toURI()))) {
            String withNested = "org/apache/ratis/server/" + name + "[.$].*";
            for (String file : jar.stream().map(ZipEntry::getName).sorted().toList()) {
                if (file.matches(withNested)) {
                    crc.update(jar.getInputStream(jar.getEntry(file)).readAllBytes());
                }
            }
        }

        assertEquals(
                checksum,
                "%08x".formatted(crc.getValue()),
                "Ratis has changed %s. %s Check that, run all tests of this package, and then record the checksum."
                        .formatted(name, use));
    }

    @Test
    void aFieldThatCannotBeSetIsReportedAndStopsNothing() {
        var other =
                (RaftServer.Division)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {RaftServer.Division.class},
                                (self, method, arguments) -> null);

        String problem = RatisSettings.useTimeout(other, () -> 1);

        assertTrue(
                problem.contains("can't adapt") && problem.contains("divisionProperties"), problem);
    }
}
