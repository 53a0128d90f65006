package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.crash.SimulatedDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each test method as a script in simulated time. It has two sites without brokers, and starts and stops the
 * members that it needs. {@code -Dcrash.seed} chooses other latencies, and prints the logs of all servers.
 */
abstract class ScriptedSites {
    final Timeline time = new Timeline(Long.getLong("crash.seed", 1));
    final Network network = new Network(time);

    /** The names of the messages from {@link #send}. */
    final List<String> sent = new ArrayList<>();

    @TempDir Path directory;
    ScriptedSite east;
    ScriptedSite west;

    @RegisterExtension
    final InvocationInterceptor inSimulatedTime =
            new InvocationInterceptor() {
                @Override
                public void interceptTestMethod(
                        Invocation<Void> script,
                        ReflectiveInvocationContext<Method> method,
                        ExtensionContext context) {
                    play(script);
                }

                @Override
                public void interceptTestTemplateMethod(
                        Invocation<Void> script,
                        ReflectiveInvocationContext<Method> method,
                        ExtensionContext context) {
                    play(script);
                }
            };

    private void play(InvocationInterceptor.Invocation<Void> script) {
        var output = new SimulationLog(time, Long.getLong("crash.seed") != null);
        try (var unusedLoops = new EventLoops("unused", 1, EventLoops.Transport.AUTO);
                var first = new ScriptedSite(time, network, 1, unusedLoops);
                var second = new ScriptedSite(time, network, 2, unusedLoops)) {
            east = first;
            west = second;
            time.run(
                    () -> {
                        try {
                            script.proceed();
                        } catch (Throwable e) { // JUnit declares no less
                            throw new CompletionException(e);
                        }
                    });
        } catch (CompletionException e) {
            throw new AssertionError(
                    "seed " + time.seed() + ": " + e.getCause().getMessage(), e.getCause());
        } finally {
            output.close();
        }
    }

    void pass(int seconds) {
        time.sleep(seconds * Timeline.SECOND);
    }

    void until(BooleanSupplier holds) {
        eventually(() -> assertTrue(holds.getAsBoolean()));
    }

    void eventually(Runnable assertions) {
        time.retry(assertions);
    }

    /** Sends so many new messages to the site's master, and returns their names. */
    List<String> send(ScriptedSite site, int count) {
        List<String> names =
                IntStream.range(0, count).mapToObj(i -> "P" + (100_000 + sent.size() + i)).toList();
        names.forEach(name -> site.send(Producers.TOPIC, name));
        sent.addAll(names);
        return names;
    }

    // ---- west as the standby of east

    String standby() {
        return "standbyOf=" + east.nameServer();
    }

    SiteStatus.Following following(BrokerHost standby) {
        return siteStatus(standby).following().orElseThrow();
    }

    void awaitCopied(BrokerHost active, BrokerHost standby) {
        eventually(
                () -> {
                    SiteStatus.Following now = following(standby);
                    assertTrue(now.isConnected(), now::toString);
                    assertEquals(active.address(), now.master());
                    assertFalse(now.problems().toString().contains("caught up"));
                    assertEquals(siteStatus(active).logEnd(), siteStatus(standby).logEnd());
                    assertTrue(standby.health().isReady(), () -> standby.health().toString());
                });
    }

    private SiteStatus siteStatus(BrokerHost broker) {
        return east.client().sites().status(broker.address());
    }

    // ---- stores

    /** Backs up the master of east. */
    void backUp() {
        east.admin("backup -c Cluster -d " + directory.resolve("backups"));
    }

    /** Restores the backup to the empty disk of a member of east. */
    void restore(String member) {
        Backups.restore(
                directory.resolve("backups").resolve(BrokerHost.NAME),
                SimulatedProcess.millisAt(time),
                east.disk(member),
                BrokerHost.STORE);
    }

    /** Runs a command of mqstore, which must succeed, on a real copy of a folder of a simulated disk. */
    String mqstore(String command, SimulatedDisk disk, Path folder, String... options)
            throws IOException {
        Path copy = Files.createTempDirectory(directory, "copy");
        for (Path file : disk.filesBelow(folder)) {
            Path target = copy.resolve(folder.relativize(file));
            Files.createDirectories(target.getParent());
            Files.write(target, disk.bytesOf(file));
        }
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        String[] words =
                Stream.concat(Stream.of(command, copy.toString()), Stream.of(options))
                        .toArray(String[]::new);
        int exitCode = MqStore.run(words, out, out);
        String printed = bytes.toString(StandardCharsets.UTF_8);
        assertEquals(0, exitCode, printed);
        return printed;
    }

    static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
