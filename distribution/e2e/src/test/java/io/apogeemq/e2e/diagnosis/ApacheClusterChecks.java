package io.apogeemq.e2e.diagnosis;

import static io.apogeemq.e2e.diagnosis.Patient.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cluster.Unknown;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Unchecked;
import io.apogeemq.admin.diagnosis.finding.Verdict;
import io.apogeemq.client.consumer.PushConsumer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.zip.ZipFile;

/** Both commands on Apache's servers, for a test that has started them anyway. */
public final class ApacheClusterChecks {
    /** They depend on the machine of the test. */
    private static final Set<Kind> OF_THE_DISK = Set.of(Kind.DISK_FULL, Kind.DISK_FILLING);

    private ApacheClusterChecks() {}

    public static void run(String nameServers) {
        try (Patient patient = new Patient(nameServers)) {
            patient.createTopic("Examined", 2);
            doctor(patient);
            bundle(patient);
            explainer(patient);
        }
    }

    private static void doctor(Patient patient) {
        Diagnosis diagnosis =
                Patient.await(
                        new Doctor(patient.admin())::examine,
                        it ->
                                Patient.kinds(it).stream()
                                                .filter(kind -> !OF_THE_DISK.contains(kind))
                                                .toList()
                                                .equals(List.of(Kind.LIMITED_NAMESERVER))
                                        && it.unchecked().stream()
                                                .map(Unchecked::reason)
                                                .toList()
                                                .equals(List.of(Unknown.NOT_SUPPORTED)));

        assertEquals(
                List.of(
                        Kind.SERVER_UNWELL,
                        Kind.RESTART_WOULD_FAIL,
                        Kind.SENDS_REFUSED,
                        Kind.TOPIC_NOT_WRITABLE,
                        Kind.OPEN_ACCESS,
                        Kind.ACCESS_LOG_ONLY,
                        Kind.RULES_NOT_LOADED,
                        Kind.UNLIKE_ACCESS,
                        Kind.CERTIFICATE_EXPIRING,
                        Kind.MESSAGES_EXPIRING,
                        Kind.DEAD_LETTERS_GROWING,
                        Kind.OLD_TRANSACTIONS,
                        Kind.FIFO_OUT_OF_ORDER,
                        Kind.REQUESTS_REFUSED,
                        Kind.GROUP_IN_TROUBLE),
                diagnosis.unchecked().get(0).kinds());
    }

    private static void bundle(Patient patient) {
        try {
            Path file = Files.createTempDirectory("bundle").resolve("apache.zip");
            assertTrue(patient.run("doctor --bundle " + file).exitCode() >= 3);
            try (var zip = new ZipFile(file.toFile())) {
                byte[] summary = zip.getInputStream(zip.getEntry("summary.txt")).readAllBytes();
                String text = new String(summary, StandardCharsets.UTF_8);
                assertTrue(text.contains("log.txt is missing: the server does not know"), text);
                assertTrue(text.contains("  settings.txt\n  status.txt\n"), text);
            } finally {
                Files.delete(file);
                Files.delete(file.getParent());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void explainer(Patient patient) {
        patient.found("unheard-of", Kind.UNKNOWN_GROUP);
        patient.found("unheard-of", Kind.UNKNOWN_GROUP); // the first did not create it

        PushConsumer first = patient.consume("examined", "Examined", "paid");
        Diagnosis healthy = patient.explained("examined");
        assertEquals(Verdict.INCOMPLETE, healthy.verdict());
        assertEquals(List.of(Kind.FILTER_MATCHES_NOTHING), healthy.unchecked().get(0).kinds());
        assertEquals(3, patient.run("explainConsumer -g examined").exitCode());

        patient.operate("pauseGroup -g examined -t Examined");
        patient.paste(patient.found("examined", Kind.PAUSED));
        patient.consume("examined", "Examined", "sent");
        assertSays(
                patient.found("examined", Kind.DIFFERENT_SUBSCRIPTIONS),
                "'paid' by " + first.clientId());

        patient.stopConsumers();
        patient.found("examined", Kind.NO_MEMBER);
    }
}
