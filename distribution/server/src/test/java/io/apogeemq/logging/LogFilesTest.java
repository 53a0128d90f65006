package io.apogeemq.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import io.apogeemq.common.Slow;
import io.apogeemq.common.TestSeed;
import io.apogeemq.remoting.access.AuditLog;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class LogFilesTest {
    @TempDir Path directory;

    @Test
    void neitherArgumentsNorExceptionsForgeLines() throws IOException {
        String raw = "订单\r\nERROR forged\033[2J";
        Exception failure = new IOException(raw, new IllegalStateException(raw));
        failure.addSuppressed(new IOException(raw));
        LoggerContext context = brokerLog("text");

        context.getLogger("test").warn("joined client={}", raw, failure);
        context.stop();

        List<String> lines = Files.readAllLines(directory.resolve("broker.log"));
        List<String> quoting = lines.stream().filter(it -> it.contains("forged")).toList();
        assertEquals(4, quoting.size(), quoting::toString);
        quoting.forEach(it -> assertTrue(it.endsWith("订单\\r\\nERROR forged\\u001B[2J"), it));
        assertTrue(lines.get(2).startsWith("\tat io.apogeemq."), lines.get(2));
    }

    @Test
    void theAuditLogIsAFileOfItsOwnFromItsFirstLineOn() throws IOException {
        Path audit = directory.resolve("broker-audit.log");
        LoggerContext context = brokerLog("text");
        assertTrue(Files.notExists(audit));

        context.getLogger(AuditLog.LOGGER).info("{\"user\":\"\u202E\"}");
        context.stop();

        assertEquals(List.of("{\"user\":\"\\u202E\"}"), Files.readAllLines(audit));
        assertEquals(List.of(), Files.readAllLines(directory.resolve("broker.log")));
    }

    @Test
    void jsonLinesKeepAnyTextExactAndShowNoControlCharacter() throws Exception {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        String alphabet = "a订\"\\{},:\r\n\t\b\f\0\033\177\u0085\u009B\u2028\u202E";
        List<String> texts = new ArrayList<>(List.of("\"}\n{\"level\":\"ERROR\"}"));
        while (texts.size() < 100) {
            StringBuilder text = new StringBuilder();
            random.ints(12, 0, alphabet.length()).forEach(i -> text.append(alphabet.charAt(i)));
            texts.add(text.toString());
        }
        LoggerContext context = brokerLog("json");

        for (String text : texts) {
            Exception failure = new IOException(text, new IllegalStateException(text));
            failure.addSuppressed(new IOException(text));
            context.getLogger("test").warn("client={}", text, failure);
        }
        Thread quoted = new Thread(() -> context.getLogger("test").info("plain"), "a\"b");
        quoted.start();
        quoted.join(60_000);
        context.stop();

        List<String> lines = Files.readAllLines(directory.resolve("broker.log"));
        assertEquals(texts.size() + 1, lines.size());
        for (int i = 0; i < texts.size(); i++) {
            String line = lines.get(i);
            JsonObject event = WireJson.object(line.getBytes(StandardCharsets.UTF_8));
            assertEquals("WARN", event.requireString("level"));
            assertEquals("client=" + texts.get(i), event.requireString("formattedMessage"));
            assertEquals(texts.get(i), event.requireObject("throwable").requireString("message"));
            assertTrue(line.chars().noneMatch(c -> Character.isISOControl(c) || c == 0x202E), line);
        }
        assertEquals(
                "{'timestamp':0,'level':'INFO','threadName':'a\\'b','loggerName':'test','formattedMessage':'plain','throwable':null}"
                        .replace('\'', '"'),
                lines.get(texts.size()).replaceFirst("[0-9]{13}", "0"));
    }

    private LoggerContext brokerLog(String format) {
        Properties before = (Properties) System.getProperties().clone();
        try {
            System.setProperty("apogeemq.program", "broker");
            System.setProperty("apogeemq.logDir", directory.toString());
            System.setProperty("apogeemq.logFormat", format);
            LoggerContext context = new LoggerContext();
            context.setMDCAdapter(new LogbackMDCAdapter());
            new LogFiles().configure(context);
            return context;
        } finally {
            System.setProperties(before);
        }
    }
}
