package io.apogeemq.e2e.languages;

import io.apogeemq.e2e.failover.ThreeNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Python's producer dials the name that the nodes share, and is still asked about its transactions after each restart. */
final class UndecidedPassengers implements Passengers {
    static final String TOPIC = "undecided";

    private final ThreeNodes nodes;
    private final List<ClientProcess> producers = new ArrayList<>();

    UndecidedPassengers(ThreeNodes nodes) {
        this.nodes = nodes;
    }

    @Override
    public void board() {
        String settings =
                "pauseMillis=1000 topic=%s tls=true endpoints=%s accessKey=%s secretKey=%s"
                        .formatted(TOPIC, ClientsIT.ENDPOINT, ClientsIT.USER, ClientsIT.PASSWORD);
        var trust = Map.of("GRPC_DEFAULT_SSL_ROOTS_FILE_PATH", nodes.authority().toString());
        producers.add(
                RealClient.PYTHON_SDK
                        .launch(nodes.desk(), nodes.folder(), "undecided", settings, trust)
                        .awaitStart());
    }

    @Override
    public void awaitTraffic() {
        PythonLostStreamIT.awaitNewChecks(producers);
    }

    @Override
    public void close() {
        producers.forEach(ClientProcess::close);
    }
}
