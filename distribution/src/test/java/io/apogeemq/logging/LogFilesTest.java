package io.apogeemq.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFilesTest {
    @TempDir Path directory;

    @Test
    void neitherArgumentsNorExceptionsForgeLines() throws IOException {
        String raw = "订单\r\nERROR forged\033[2J";
        Exception failure = new IOException(raw, new IllegalStateException(raw));
        failure.addSuppressed(new IOException(raw));
        LoggerContext context = brokerLog();

        context.getLogger("test").warn("joined client={}", raw, failure);
        context.stop();

        List<String> lines = Files.readAllLines(directory.resolve("broker.log"));
        List<String> quoting = lines.stream().filter(it -> it.contains("forged")).toList();
        assertEquals(4, quoting.size(), quoting::toString);
        quoting.forEach(it -> assertTrue(it.endsWith("订单\\r\\nERROR forged\\u001B[2J"), it));
        assertTrue(lines.get(2).startsWith("\tat io.apogeemq."), lines.get(2));
    }

    private LoggerContext brokerLog() {
        Properties before = (Properties) System.getProperties().clone();
        try {
            System.setProperty("apogeemq.program", "broker");
            System.setProperty("apogeemq.logDir", directory.toString());
            LoggerContext context = new LoggerContext();
            context.setMDCAdapter(new LogbackMDCAdapter());
            new LogFiles().configure(context);
            return context;
        } finally {
            System.setProperties(before);
        }
    }
}
