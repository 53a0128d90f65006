package io.apogeemq.compare.servers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A folder stands for the kernel's files. */
class CgroupsTest {
    @TempDir Path mount;

    @Test
    void limitsAGroupBelowItsOwnInVersion1() throws IOException {
        confine("7:blkio:/", "4:memory:/own", "0::/");

        assertEquals("8:0 3000", read("blkio/broker/blkio.throttle.read_iops_device"));
        assertEquals("8:0 250000000", read("blkio/broker/blkio.throttle.read_bps_device"));
        assertEquals("4096", read("memory/own/broker/memory.limit_in_bytes"));
    }

    @Test
    void leavesItsGroupToTheChildrenInVersion2() throws IOException {
        confine("0::/own");

        assertEquals(
                Long.toString(ProcessHandle.current().pid()), read("own/compare/cgroup.procs"));
        assertEquals("+io +memory", read("own/cgroup.subtree_control"));
        assertEquals("8:0 riops=3000 rbps=250000000", read("own/broker/io.max"));
    }

    @Test
    void movesNoDeeperForASecondSide() throws IOException {
        confine("0::/own/compare");

        assertEquals("4096", read("own/broker/memory.max"));
    }

    private void confine(String... own) throws IOException {
        new Cgroups(mount, List.of(own), "8:0", OptionalLong.of(4096)).confine("broker", List.of());
    }

    private String read(String file) throws IOException {
        return Files.readString(mount.resolve(file));
    }
}
