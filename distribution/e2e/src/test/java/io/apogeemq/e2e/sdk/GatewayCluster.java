package io.apogeemq.e2e.sdk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Received;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A NameServer, the masters "a" and "b" and a slave of "a", each a process. Only "a" and its slave have
 * a gateway. Confined to the test's thread.
 */
final class GatewayCluster extends SdkCluster {
    private static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1";

    private final int masterPort = TestPorts.next();
    private final int slavePort = TestPorts.next();
    private final ServerProcess namesrv;
    private final List<ServerProcess> brokers = new ArrayList<>(); // masters first
    private final AdminClient admin;
    private final OurClients clients;

    GatewayCluster(Path folder) {
        namesrv = ServerProcess.namesrv(Install.shared(), folder.resolve("namesrv"), JAVA_OPTIONS);
        start(folder.resolve("a"), Map.of("grpcServerPort", "" + masterPort));
        start(folder.resolve("b"), Map.of());
        start(
                folder.resolve("slave").resolve("a"),
                Map.of("grpcServerPort", "" + slavePort, "brokerRole", "SLAVE", "brokerId", "1"));
        admin = AdminClient.connect(namesrv.address(), it -> it.requestTimeout(Deadline.LONG));
        clients = new OurClients(namesrv.address());
        Deadline.awaitServers(
                () -> admin.cluster().brokers().size() == 3, () -> "no three brokers");
    }

    private void start(Path folder, Map<String, String> own) {
        Map<String, String> settings = new HashMap<>(own);
        settings.put("brokerIP2", "127.0.0.1");
        settings.putAll(QUICK_CHECKS);
        brokers.add(
                ServerProcess.broker(
                        Install.shared(), folder, namesrv.address(), settings, JAVA_OPTIONS));
    }

    /** Of the gateway of the master "a". */
    int masterPort() {
        return masterPort;
    }

    int slavePort() {
        return slavePort;
    }

    /** The caller closes it. */
    ServerProcess startProxy(Path folder) {
        return ServerProcess.proxy(Install.shared(), folder, namesrv.address(), JAVA_OPTIONS);
    }

    @Override
    AdminClient admin() {
        return admin;
    }

    @Override
    Producer producer(UnaryOperator<Producer.Builder> settings) {
        return clients.producer(settings);
    }

    @Override
    void consume(String group, String topic, Received into) {
        clients.consumer(group, topic, into);
    }

    @Override
    List<String> masters() {
        return brokers.subList(0, 2).stream().map(ServerProcess::address).toList();
    }

    @Override
    public void close() {
        clients.close();
        admin.close();
        brokers.forEach(ServerProcess::close);
        namesrv.close();
        brokers.forEach(broker -> assertEquals(List.of(), broker.logged("ERROR")));
    }

    String nameServers() {
        return namesrv.address();
    }
}
