package io.apogeemq.e2e.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Maven builds {@code examples/java} with the client of the archive, and the program works. */
class JavaProjectIT {
    private final Path folder = Install.folderFor(JavaProjectIT.class);
    private final Path examples =
            Install.in(folder.resolve("a newcomer's folder")).home().resolve("examples");

    @Test
    void getsItsOrderOrSaysWhyNot() throws Exception {
        Toolchains.maven(
                examples.resolve("java"),
                "-Dmaven.repo.local=" + localRepositoryWithoutUs(),
                "package");

        try (var server =
                StandaloneProcess.start(
                        folder,
                        "authenticationEnabled=true",
                        "authorizationEnabled=true",
                        "initAuthenticationUser={\"username\":\"shop\",\"password\":\"hush-shop\"}",
                        "innerClientAuthenticationCredentials={\"accessKey\":\"inner\",\"secretKey\":\"hush-inner\"}")) {
            Map<String, String> user = variables(server, "hush-shop");
            CommandLineRun.in(user, "apply", "--wait", "60", "-f", examples + "/topics.yaml")
                    .assertSucceeded();

            String served = run(0, user);
            String refused = run(1, variables(server, "wrong"));

            assertTrue(served.contains("got order from Java"), served);
            assertFalse(served.contains("SLF4J"), served);
            assertTrue(refused.contains("NO_PERMISSION"), refused);
        }
    }

    private String run(int exitCode, Map<String, String> variables) {
        List<String> command =
                List.of(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        examples + "/java/target/shop.jar");
        try (var shop = OsProcess.start("shop-" + exitCode, folder, variables, command)) {
            assertEquals(exitCode, shop.awaitExit(Deadline.LONG), shop::toString);
            return shop.out() + " " + shop.err();
        }
    }

    private static Map<String, String> variables(StandaloneProcess server, String password) {
        return Map.of(
                "NAMESRV_ADDR",
                server.nameServers(),
                "ROCKETMQ_ACCESS_KEY",
                "shop",
                "ROCKETMQ_SECRET_KEY",
                password);
    }

    /** It links to what this build has downloaded. An installed client is not used, and none is left there. */
    private Path localRepositoryWithoutUs() throws IOException, URISyntaxException {
        Path junit =
                Path.of(Test.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        Path usual = Path.of(junit.toString().replaceFirst("/org/junit/.*", ""));
        Path own = folder.resolve("maven");
        linkAllBut("io", usual, own);
        linkAllBut("apogeemq", usual.resolve("io"), own.resolve("io"));
        return own;
    }

    private static void linkAllBut(String name, Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> all = Files.list(from)) {
            for (Path each : all.filter(it -> !it.endsWith(name)).toList()) {
                Files.createSymbolicLink(to.resolve(each.getFileName()), each);
            }
        }
    }
}
