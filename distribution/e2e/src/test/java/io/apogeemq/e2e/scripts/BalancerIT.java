package io.apogeemq.e2e.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.remoting.balancer.Balancer;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.namesrv.PutKvConfigRequestHeader;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A NameServer and a broker behind load balancers that speak the PROXY protocol. */
@EnabledOnOs(OS.LINUX) // where all of 127/8 is local
@GateOnly
class BalancerIT {
    private static final String LISTED = "127.0.0.2";
    private static final String OTHER = "127.0.0.3";
    private static final String ADMINISTRATOR = "203.0.113.7";
    private static final String STRANGER = "203.0.113.8";

    private final int namesrvPort = TestPorts.next();
    private final int brokerPort = TestPorts.next();

    @Test
    void rulesSeeTheAddressThatAListedBalancerNames() throws IOException {
        try (OsProcess server = standalone()) {
            server.awaitLine(line -> line.startsWith("The broker["), "that it has started");

            for (int port : List.of(namesrvPort, brokerPort)) {
                byte[] administrator = Balancer.version1(ADMINISTRATOR);
                assertEquals(ResponseCode.NO_PERMISSION, change(port, OTHER, administrator));
                assertEquals(ResponseCode.SUCCESS, change(port, LISTED, administrator));
                assertEquals(
                        ResponseCode.SUCCESS,
                        change(port, LISTED, Balancer.version2(ADMINISTRATOR, 50)));
                assertEquals(
                        ResponseCode.NO_PERMISSION,
                        change(port, LISTED, Balancer.version2(STRANGER, 0)));
            }
        }
    }

    private int change(int port, String from, byte[] header) throws IOException {
        RemotingCommand request =
                port == namesrvPort
                        ? RemotingCommand.request(
                                RequestCode.PUT_KV_CONFIG,
                                new PutKvConfigRequestHeader("space", "key", "value"))
                        : RemotingCommand.request(
                                RequestCode.UPDATE_AND_CREATE_TOPIC,
                                new CreateTopicRequestHeader(
                                        "T", "TBW102", 1, 1, 6, "SINGLE_TAG", 0, false, "", false));
        try (var balancer = new Balancer(from, port, header);
                var loops = new EventLoops("client", 1, EventLoops.Transport.NIO);
                var client =
                        new RemotingClient(
                                ClientConfig.DEFAULT,
                                loops,
                                ProcessorTable.NONE,
                                ConnectionListener.NONE)) {
            RemotingCommand answer = client.call(balancer.address(), request, Deadline.LONG).join();
            int code = answer.code();
            answer.release();
            return code;
        }
    }

    private OsProcess standalone() throws IOException {
        Path state = Files.createDirectories(Install.folderFor(BalancerIT.class));
        return OsProcess.start(
                "standalone",
                state,
                Map.of(
                        "APOGEE_STATE_DIR",
                        state.toString(),
                        "APOGEE_CLASS_ARCHIVE",
                        "off",
                        "APOGEE_TRUSTED_BALANCER_ADDRESSES",
                        LISTED,
                        "JAVA_OPT_EXT",
                        "-Duser.home=."),
                List.of(
                        "sh",
                        Install.shared().script("mqstandalone").toString(),
                        "--noGrpc",
                        "--consolePort",
                        "0",
                        "-n",
                        Integer.toString(namesrvPort),
                        "listenPort=" + brokerPort,
                        "brokerIP1=127.0.0.1",
                        "bindAddress=127.0.0.1",
                        "metricsPromExporterPort=0",
                        "mappedFileSizeCommitLog=16m",
                        "adminAddresses=127.0.0.1," + LISTED + "," + ADMINISTRATOR));
    }
}
