package io.apogeemq.compare.servers;

import java.io.IOException;
import java.util.List;

/** The two products that read RocketMQ's files of settings, and how each starts its programs. */
public enum Product {
    APOGEEMQ {
        @Override
        public String version(Site site) throws Exception {
            return site.run("version", List.of(site.build().script("mqadmin"), "--version"))
                    .replace("mqadmin (ApogeeMQ)", "ApogeeMQ");
        }

        @Override
        List<String> nameServer(Site site, String name, String file, String jvmOptions)
                throws IOException {
            return List.of(
                    site.build().script("mqnamesrv"), "-c", file, "metricsPromExporterPort=0");
        }

        @Override
        List<String> broker(Site site, String name, String file, String jvmOptions)
                throws IOException {
            return List.of(
                    site.build().script("mqbroker"), "-c", file, "metricsPromExporterPort=0");
        }
    },

    APACHE {
        @Override
        public String version(Site site) throws IOException {
            return "Apache RocketMQ " + Build.version(site.build().apache(), "rocketmq-broker");
        }

        @Override
        List<String> nameServer(Site site, String name, String file, String jvmOptions)
                throws IOException {
            return site.java(
                    name,
                    site.build().apache(),
                    "-Xms512m -Xmx512m " + APACHE_JVM + jvmOptions,
                    "org.apache.rocketmq.namesrv.NamesrvStartup",
                    "-c",
                    file);
        }

        @Override
        List<String> broker(Site site, String name, String file, String jvmOptions)
                throws IOException {
            return site.java(
                    name,
                    site.build().apache(),
                    APACHE_BROKER_JVM + jvmOptions,
                    "org.apache.rocketmq.broker.BrokerStartup",
                    "-c",
                    file);
        }
    };

    /** The collector is that of "JVM/OS Configuration" in Apache's manual. */
    private static final String APACHE_JVM =
            """
            -XX:+UseG1GC -XX:G1HeapRegionSize=16m -XX:G1ReservePercent=25
            -XX:InitiatingHeapOccupancyPercent=30 --add-opens=java.base/java.lang=ALL-UNNAMED
            """;

    /** The manual's heap of 8 GiB is for a broker that has a machine to itself. */
    static final String APACHE_BROKER_JVM =
            "-Xms2g -Xmx2g -XX:+AlwaysPreTouch -XX:MaxDirectMemorySize=15g " + APACHE_JVM;

    static final String READY = "boot success";

    public abstract String version(Site site) throws Exception;

    /** @param jvmOptions for Apache; our scripts choose their own */
    abstract List<String> nameServer(Site site, String name, String file, String jvmOptions)
            throws IOException;

    abstract List<String> broker(Site site, String name, String file, String jvmOptions)
            throws IOException;
}
