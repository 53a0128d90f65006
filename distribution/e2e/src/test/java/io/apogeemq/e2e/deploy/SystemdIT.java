package io.apogeemq.e2e.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.failover.Procedures;
import io.apogeemq.e2e.journey.Journey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** The manual's blocks under a real systemd. Each machine is a container. The steps build on each other. */
@Nightly
@Journey
class SystemdIT {
    private static final Page PRODUCTION = new Page("production");
    private static final String DESK =
            """
            export PATH=$DISTRIBUTION/bin:$PATH JAVA_OPT_EXT=-Djdk.net.hosts.file=hosts
            [ ! -e cluster ] || export APOGEE_CONTEXT=$PWD/cluster/admin
            ssh() { machine=$1; shift; docker exec -i $COMPOSE_PROJECT_NAME-$machine sh -ec "$*"; }
            scp() { docker cp "$2" "$COMPOSE_PROJECT_NAME-$3/root"; }
            await() { for _ in $(seq 120); do ! "$@" || return 0; sleep 1; done; return 1; }
            """;
    private static final String BOOT =
            """
            docker build -t $COMPOSE_PROJECT_NAME '%s'
            docker network create --label "$LABEL" --subnet 172.29.88.0/24 $COMPOSE_PROJECT_NAME
            for n in 1 2 3 4; do
                docker run -d --label "$LABEL" --name $COMPOSE_PROJECT_NAME-mq$n --hostname mq$n \\
                    --network $COMPOSE_PROJECT_NAME --network-alias mq$n --ip 172.29.88.1$n \\
                    --cgroupns private --cap-add SYS_ADMIN --security-opt seccomp=unconfined --security-opt apparmor=unconfined \\
                    --tmpfs /run --tmpfs /run/lock -e container=docker $COMPOSE_PROJECT_NAME
                echo "172.29.88.1$n mq$n" >> hosts
                await ssh mq$n systemctl is-active multi-user.target
            done
            docker cp . $COMPOSE_PROJECT_NAME-mq4:/root/unpacked
            for node in mq1 mq2 mq3; do
                docker cp . $COMPOSE_PROJECT_NAME-$node:/opt/apogeemq
                ssh $node '%s'
                ssh $node 'echo JAVA_OPT_EXT=-XX:TieredStopAtLevel=1 > /etc/default/apogeemq'
            done
            """;

    @AutoClose private Docker docker;

    @BeforeAll
    void bootTheMachines() {
        docker = new Docker(Install.folderFor(SystemdIT.class), "apogeemq-test-systemd");
        run(
                BOOT.formatted(
                        Path.of("src/test/resources/systemd").toAbsolutePath(),
                        PRODUCTION.find("`(useradd .*?)`")));
    }

    @Test
    @Order(1)
    void aClusterIsSetUp() throws IOException {
        follow("set-up");

        assertTrue(follow("connect").contains("hello"));
        assertEquals("", warningsOfTheVerifier("mq1"));
        assertTrue(run("ssh mq1 journalctl -u apogeemq").contains("boot success"));
    }

    @Test
    @Order(2)
    void aNodeComesBackAfterAKillAndAfterAReboot() {
        run("ssh mq2 systemctl kill --signal=KILL apogeemq");
        run(
                "await ssh mq2 'systemctl show apogeemq | grep -x NRestarts=1'; mqadmin checkNodes --wait 300");

        run("docker restart -t 180 $COMPOSE_PROJECT_NAME-mq3; mqadmin checkNodes --wait 300");

        assertTrue(run("mqadmin printMsg -t orders").contains("hello"));
    }

    @Test
    @Order(3)
    void theNodesRestartInTurn() throws IOException {
        follow("restart");

        assertEquals("", run("ssh mq1 journalctl -u apogeemq | grep 'Failed with result' || true"));
    }

    @Test
    @Order(4)
    void anotherDiskNeedsTheLinesOfTheManual() {
        run(
                """
                ssh mq1 'systemctl stop apogeemq; mkdir -p /data/apogeemq; cd /var/lib/apogeemq/mq1
                    cp -r data /data/apogeemq; rm -r data; echo stateDir=/data/apogeemq >> node.conf; systemctl start apogeemq'
                await ssh mq1 'journalctl -u apogeemq | grep "/data/apogeemq.*may not write there"'
                ssh mq1 'chown -R apogeemq /data/apogeemq; systemctl restart apogeemq'
                await ssh mq1 'journalctl -u apogeemq | grep "broker-a is down.*ReadWritePaths"'
                ssh mq1 chown -R root /data/apogeemq
                """);

        run(
                """
                ssh mq1 'cd /etc/systemd/system; mkdir apogeemq.service.d; cat > apogeemq.service.d/override.conf' <<END
                %sEND
                ssh mq1 'systemctl daemon-reload; systemctl restart apogeemq'
                mqadmin checkNodes --wait 300
                """
                        .formatted(PRODUCTION.blockWith("RequiresMountsFor")));

        assertTrue(run("mqadmin printMsg -t orders").contains("hello"));
    }

    @Test
    @Order(5)
    void aWrongSettingIsNotRetried() {
        run(
                "ssh mq1 'echo flushDiskType=SOMETIMES >> /var/lib/apogeemq/mq1/node.conf; systemctl restart apogeemq'");

        assertFailsForGood("mq1", "apogeemq");
    }

    @Test
    @Order(6)
    void separateServersRunAndStopCleanly() {
        List<String> units = List.of("apogeemq-broker", "apogeemq-controller", "apogeemq-namesrv");
        run(
                """
                for node in mq1 mq2 mq3; do docker kill $COMPOSE_PROJECT_NAME-$node; done
                ssh mq4 sh -e <<'END'
                cd unpacked
                echo controllerDLegerPeers=n0-127.0.0.1:9878 >> conf/controller.conf
                printf '%%s\\n' brokerName=broker-a brokerIP1=127.0.0.1 namesrvAddr=127.0.0.1:9876 enableControllerMode=true \\
                    controllerAddr=127.0.0.1:9878 >> conf/broker.conf
                %sEND
                there() { ssh mq4 /opt/apogeemq/bin/mqadmin "$@" -n 127.0.0.1:9876; }
                await there updateTopic -c DefaultCluster -t orders
                await there sendMessage -t orders -p hello
                ssh mq4 test -d /var/lib/apogeemq/broker/data/store/commitlog
                """
                        .formatted(new Page("separate-servers").blockWith("systemctl enable")));
        assertEquals("", warningsOfTheVerifier("mq4"));

        run("ssh mq4 systemctl stop " + String.join(" ", units));

        units.forEach(
                it ->
                        assertEquals(
                                "success",
                                run("ssh mq4 systemctl show --value -p Result " + it),
                                it));
        run(
                "ssh mq4 'echo flushDiskType=SOMETIMES >> /etc/apogeemq/broker.conf; systemctl start apogeemq-broker'");
        assertFailsForGood("mq4", "apogeemq-broker");
    }

    /** A unit that systemd will start again is activating, and not failed. */
    private void assertFailsForGood(String machine, String unit) {
        run("await ssh %s systemctl is-failed %s".formatted(machine, unit));
        assertEquals(
                "0", run("ssh %s systemctl show --value -p NRestarts %s".formatted(machine, unit)));
        assertTrue(run("ssh %s journalctl -u %s".formatted(machine, unit)).contains("SOMETIMES"));
    }

    private String warningsOfTheVerifier(String machine) {
        return run(
                "ssh "
                        + machine
                        + " 'systemd-analyze verify --man=no /etc/systemd/system/apogeemq*.service 2>&1'");
    }

    private String follow(String procedure) throws IOException {
        return run(Procedures.byName().get(procedure).get(0));
    }

    private String run(String script) {
        return docker.run(DESK + script);
    }
}
