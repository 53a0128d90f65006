package io.apogeemq.admin.cli.setup;

import io.apogeemq.node.ClusterPlan;
import java.io.PrintStream;
import java.util.List;

/** What each kind of client needs to reach a cluster of nodes. Threads: immutable. */
record ClientSettings(ClusterPlan plan, SharedNames shared) {
    private static final String TEXT =
            """
            Our client
              .nameServers("%1$s")
              -Dtls.enable=true -Dtls.client.trustCertPath=ca.pem
            Apache's Java client (without the second line, it needs up to 30 s to leave a dead node)
              setNamesrvAddr("%1$s");
              setPollNameServerInterval(1000);
              -Dtls.enable=true -Dtls.client.trustCertPath=ca.pem -Dtls.client.authServer=true -Dtls.test.mode.enable=false -Dio.netty.handler.ssl.defaultEndpointVerificationAlgorithm=NONE
            gRPC SDK for Java
              .setEndpoints("%2$s").enableSsl(true)
            gRPC SDK for Go (untested)
              Endpoint: "%2$s",
            gRPC SDK for Node.js
              endpoints: "%3$s", sslEnabled: true,
              export GRPC_DEFAULT_SSL_ROOTS_FILE_PATH=ca.pem
            gRPC SDK for Python
              Producer(ClientConfiguration("%3$s", credentials), tls_enable=True)
              export GRPC_DEFAULT_SSL_ROOTS_FILE_PATH=ca.pem
            gRPC SDK for C# (untested)
              .SetEndpoints("%3$s").EnableSsl(true)
            Remoting client for Go, after v2.1.2 (it trusts any certificate)
              producer.WithNameServer([]string{%5$s}),
              producer.WithTls(true),
            Remoting client for Go, v2.1.2 (it has no TLS, so add the second line to each node.conf)
              producer.WithNameServer([]string{%5$s}),
              tlsServerMode=permissive
            Remoting client for Python (it has no TLS, so add the second line to each node.conf)
              set_namesrv_addr("%1$s")
              tlsServerMode=permissive

            %4$s
            """;

    /** The first shared name, or else the first node. */
    String host() {
        return ClusterPlan.inUrl(shared.names().stream().findFirst().orElse(plan.nodes().get(0)));
    }

    /** For the SDKs that take no list. */
    String grpcEndpoint() {
        return host() + ':' + ClusterPlan.GRPC_PORT;
    }

    /** For the SDKs that take a list, which must be one of addresses. */
    String grpcEndpoints() {
        boolean canList =
                shared.names().isEmpty()
                        && plan.nodes().stream().allMatch(it -> it.matches("[\\d.]+"));
        return canList ? plan.grpcEndpoints() : grpcEndpoint();
    }

    String text() {
        return TEXT.formatted(
                        plan.nameServers(),
                        grpcEndpoints(),
                        grpcEndpoint(),
                        advice() + adviceForNodeJs(),
                        nameServersInGo())
                .strip();
    }

    /** What applications need after machines have come or gone. */
    void printChange(PrintStream out, List<String> added, List<String> removed) {
        out.println("Give Prometheus the new prometheus.yml, and applications these addresses:");
        out.println("  NameServers     " + plan.nameServers());
        out.println("  gRPC endpoints  " + grpcEndpoints());
        for (String name : shared.names()) {
            added.forEach(it -> out.println("Let " + name + " lead to " + it + " once it runs."));
            removed.forEach(it -> out.println("Let " + name + " no longer lead to " + it + "."));
        }
    }

    /** That client takes a host name only behind "http://", although it speaks no HTTP there. */
    private String nameServersInGo() {
        return "\"http://" + plan.nameServers().replace(";", "\", \"http://") + '"';
    }

    private String adviceForNodeJs() {
        return host().matches("[\\d.]+|\\[.*")
                ? "\nNode.js 26 refuses TLS to an IP address, so it needs a host name as --sharedName."
                : "";
    }

    private String advice() {
        if (!shared.names().isEmpty()) {
            return "Let " + host() + " lead to all nodes, through DNS or a TCP load balancer.";
        }
        return plan.nodes().size() == 1
                ? ""
                : "An SDK that knows only %s stops with that node. Give all nodes one more name with 'mqadmin renewCertificates --sharedName NAME', and use that."
                        .formatted(host());
    }
}
