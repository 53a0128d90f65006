package io.apogeemq.compare.servers;

import io.apogeemq.compare.client.Endpoints;
import io.apogeemq.compare.load.Contents;
import io.apogeemq.compare.servers.Site.Port;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One broker that serves gRPC in its own process, with a certificate that it makes itself. */
public record GrpcBroker(Product product) implements Servers {
    @Override
    public Running start(Site site, Contents contents) throws Exception {
        var set = new ReplicaSet(product, 1, "grpcServerPort=" + site.port(Port.GRPC, 0));
        set.startNameServers(site, "");
        long pid =
                product == Product.APACHE
                        ? set.startWithProxy(site, Map.of(), "")
                        : set.startBroker(site, 0, "");
        new Administrator(site, set.nameServers(site), Optional.empty(), 1, 1).provide(contents);
        return new Running(
                product.version(site) + ": one broker with gRPC and TLS",
                Endpoints.ofGrpc(site.address(Port.GRPC, 0)),
                List.of(pid),
                () -> true);
    }
}
