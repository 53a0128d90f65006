package io.apogeemq.compare.servers;

import io.apogeemq.compare.client.Endpoints;
import io.apogeemq.compare.floor.FloorServer;
import io.apogeemq.compare.load.Contents;
import io.apogeemq.compare.servers.Site.Port;
import java.util.List;

/** One process of {@link FloorServer}, which names so many replica sets in its routes. */
public record GrpcFloor(int sets) implements Servers {
    /** Roughly as our scripts start a node. */
    private static final String JVM =
            "-Xms256m -XX:+UseSerialGC -XX:FreqInlineSize=120 -XX:InlineSmallCode=500 -Dio.netty.leakDetection.level=disabled -Dio.netty.jfr.enabled=false";

    @Override
    public Running start(Site site, Contents contents) throws Exception {
        String[] program = {
            FloorServer.class.getName(),
            Integer.toString(site.port(Port.GRPC, 0)),
            Integer.toString(sets)
        };
        long pid = site.start("floor", site.java("floor", site.build().own(), JVM, program));
        site.awaitOutput("floor", FloorServer.READY);
        return new Running(
                "the floor: one process of grpc-java that checks, stores and replicates nothing",
                Endpoints.ofGrpc(site.address(Port.GRPC, 0)),
                List.of(pid),
                () -> true);
    }
}
