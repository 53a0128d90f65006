package io.apogeemq.e2e.archive;

import static io.apogeemq.common.Deadlines.awaitServers;

import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Programs;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** SeaweedFS as an S3 server on loopback, with one user and one bucket. It calls nobody. */
public final class SeaweedFs implements AutoCloseable {

    public static final String BUCKET = "archive";

    /** With these, the AWS SDK looks for credentials nowhere else. */
    public static final Map<String, String> SDK_PROPERTIES =
            Map.of(
                    "aws.disableEc2Metadata",
                    "true",
                    "aws.accessKeyId",
                    "test",
                    "aws.secretAccessKey",
                    "secret-of-the-test");

    public static final String REGION = "us-east-1";

    private static final String USERS =
            """
            {"identities": [{"name": "test", "actions": ["Read", "Write", "List"],
              "credentials": [{"accessKey": "test", "secretKey": "secret-of-the-test"}]}]}
            """;

    private final int port = TestPorts.next();
    private final int filerPort = TestPorts.next();
    private final OsProcess process;

    public SeaweedFs(Path folder) throws IOException {
        Path program = Programs.requireFromCondaForge("weed", "seaweedfs");
        Files.createDirectories(folder);
        List<String> command =
                new ArrayList<>(
                        List.of(
                                program.toString(),
                                "server",
                                "-dir=" + folder,
                                "-ip=127.0.0.1",
                                "-ip.bind=127.0.0.1",
                                "-master.telemetry=false",
                                "-master.peers=none",
                                "-master.volumeSizeLimitMB=64",
                                "-volume.max=16",
                                "-volume.minFreeSpace=0",
                                "-filer.localSocket=filer.sock",
                                "-s3",
                                "-s3.localSocket=s3.sock",
                                "-s3.iam=false",
                                "-s3.port.iceberg=0",
                                "-s3.config="
                                        + Files.writeString(folder.resolve("users.json"), USERS)));
        Map.of(
                        "master",
                        TestPorts.next(),
                        "volume",
                        TestPorts.next(),
                        "filer",
                        filerPort,
                        "s3",
                        port)
                .forEach(
                        (part, http) ->
                                command.addAll(
                                        List.of(
                                                "-" + part + ".port=" + http,
                                                "-" + part + ".port.grpc=" + (http + 1))));
        process = OsProcess.start("weed", folder, Map.of(), command);
        try {
            // A bucket is a folder of the filer. Without a signature, S3 answers 403 once it is up.
            awaitServers()
                    .atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(
                            () ->
                                    status("GET", endpoint() + '/' + BUCKET) == 403
                                            && status(
                                                            "POST",
                                                            "http://127.0.0.1:"
                                                                    + filerPort
                                                                    + "/buckets/"
                                                                    + BUCKET
                                                                    + '/')
                                                    == 201);
        } catch (RuntimeException e) {
            process.close();
            throw e;
        }
    }

    private static int status(String method, String url) throws IOException {
        var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
        try {
            connection.setRequestMethod(method);
            connection.setReadTimeout(10_000);
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    /** Its connections stay open, and nobody is answered. */
    public void freeze() {
        process.signal("STOP");
    }

    public void thaw() {
        process.signal("CONT");
    }

    @Override
    public void close() {
        process.close();
    }
}
