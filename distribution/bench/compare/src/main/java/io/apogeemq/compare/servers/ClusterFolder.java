package io.apogeemq.compare.servers;

import io.apogeemq.common.access.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/** What {@code mqadmin initCluster} has written. Apache's servers take their certificate from it too. */
record ClusterFolder(Path path, Credentials administrator) {
    static ClusterFolder create(Site site, List<String> hosts) throws Exception {
        Path path = site.path("cluster");
        site.run(
                "initCluster",
                List.of(
                        site.build().script("mqadmin"),
                        "initCluster",
                        "--nodes",
                        String.join(",", hosts),
                        "--dir",
                        path.toString()));
        return read(site);
    }

    static ClusterFolder read(Site site) throws IOException {
        Path path = site.path("cluster");
        Properties context = new Properties();
        try (var reader = Files.newBufferedReader(path.resolve("admin/context.conf"))) {
            context.load(reader);
        }
        return new ClusterFolder(
                path,
                new Credentials(
                        context.getProperty("accessKey"), context.getProperty("secretKey")));
    }

    Path ca() {
        return path.resolve("admin/ca.pem");
    }
}
