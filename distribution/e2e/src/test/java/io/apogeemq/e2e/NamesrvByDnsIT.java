package io.apogeemq.e2e;

import static org.awaitility.Awaitility.await;

import io.apogeemq.common.GateOnly;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** One name for several name servers. The broker's JVM resolves names only by a file of the test. */
@EnabledOnOs(OS.LINUX) // all of 127.0.0.0/8 is loopback there
@GateOnly
class NamesrvByDnsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Path folder = Install.folderFor(NamesrvByDnsIT.class);
    private final int port = TestPorts.next();
    @AutoClose private final EventLoops loops = new EventLoops("io", 1, EventLoops.Transport.AUTO);

    @Test
    void registersAtEveryAddressOfTheNameAlsoAtALaterOne() throws IOException {
        Path hosts = Files.createDirectories(folder).resolve("hosts");
        Files.writeString(hosts, "127.0.0.2 namesrv.test\n127.0.0.3 namesrv.test\n");
        var settings =
                Map.of("fetchNameSrvAddrByDnsLookup", "true", "fetchNamesrvAddrInterval", "200");
        String resolver = "-Djdk.net.hosts.file=../hosts -Dsun.net.inetaddr.ttl=0";
        try (NamesrvServer first = nameServer("127.0.0.2");
                NamesrvServer second = nameServer("127.0.0.3");
                NamesrvServer later = nameServer("127.0.0.4");
                ServerProcess broker =
                        ServerProcess.broker(
                                Install.shared(),
                                folder.resolve("broker-a"),
                                "namesrv.test:" + port,
                                settings,
                                resolver)) {
            awaitRegistered(broker, "127.0.0.2:" + first.port());
            awaitRegistered(broker, "127.0.0.3:" + second.port());

            Files.writeString(hosts, "127.0.0.2 namesrv.test\n127.0.0.4 namesrv.test\n");

            awaitRegistered(broker, "127.0.0.4:" + later.port());
        }
    }

    private NamesrvServer nameServer(String ip) {
        var settings = Map.of("bindAddress", ip, "listenPort", Integer.toString(port));
        var server = new NamesrvServer(NamesrvConfig.of(folder.resolve(ip), settings), loops);
        server.start();
        return server;
    }

    private void awaitRegistered(ServerProcess broker, String nameServer) {
        try (Caller caller = Machine.of(loops).client()) {
            await().atMost(PATIENCE)
                    .until(() -> brokers(caller, nameServer).contains(broker.address()));
        }
    }

    private static String brokers(Caller caller, String nameServer) {
        var request =
                RemotingCommand.request(RequestCode.GET_BROKER_CLUSTER_INFO, CommandHeader.EMPTY);
        RemotingCommand response = caller.call(nameServer, request, PATIENCE).join();
        try {
            return new String(response.bodyBytes(), StandardCharsets.UTF_8);
        } finally {
            response.release();
        }
    }
}
