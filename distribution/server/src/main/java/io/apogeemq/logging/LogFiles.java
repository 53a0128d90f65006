package io.apogeemq.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.util.FileSize;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.common.io.StateDirectory;
import io.apogeemq.remoting.access.AuditLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Configures logging for the program named by the start script.
 *
 * <pre>
 * system property            meaning
 *  apogeemq.program          broker, namesrv, standalone: a log file of that name; else standard error
 *  apogeemq.home             the install; files go to its logs/, or that of APOGEE_STATE_DIR
 *  apogeemq.logDir           another directory for the files
 *  apogeemq.logTo            "stdout": no file, for containers; or APOGEE_LOG_TO
 *  apogeemq.logFormat        "json": servers write one object a line; or APOGEE_LOG_FORMAT
 *  apogeemq.logLevel         default: INFO, for tools WARN
 *  logback.configurationFile a logback configuration that replaces all this
 * </pre>
 *
 * <p>Log files roll at 64 MiB; eight old ones are kept, compressed. Without write access, a server
 * logs to standard error. The audit log is a second file, such as {@code broker-audit.log}.
 */
public final class LogFiles extends ContextAwareBase implements Configurator {
    private static final String PATTERN =
            "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level [%thread] %logger{20} - %msg%n%ex";
    private static final String TOOL_PATTERN = "%-5level %msg%n%nopex";
    private static final String AUDIT_PATTERN = "%msg%n%nopex";
    private static final String FILE_SIZE = "64MB";
    private static final int OLD_FILES = 8;

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        EscapingConverters.install();
        String program = System.getProperty("apogeemq.program", "");
        if (program.isEmpty() || System.getProperty("logback.configurationFile") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        boolean isTool = program.equals("mqadmin") || program.equals("mqstore");
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(
                Level.toLevel(
                        System.getProperty("apogeemq.logLevel"), isTool ? Level.WARN : Level.INFO));
        // It warns several times a second while another controller is down; we do once a minute.
        context.getLogger("org.apache.ratis").setLevel(Level.ERROR);
        Appender<ILoggingEvent> log =
                isTool
                        ? toolMessages(context)
                        : serverLog(context, folder(), program, serverFormat());
        // A node must be able to give up its roles while its disk hangs.
        root.addAppender(program.equals("node") ? new DetachedAppender(context, log) : log);
        if (!isTool) {
            if (!(log instanceof FileAppender)) {
                root.addAppender(new LastLines(context, text(PATTERN)));
            }
            Optional<Path> folder = folder();
            Logger audit = context.getLogger(AuditLog.LOGGER);
            audit.setLevel(Level.INFO);
            audit.setAdditive(false);
            audit.addAppender(
                    new OpenedOnFirstUse(
                            context,
                            () ->
                                    serverLog(
                                            context,
                                            folder,
                                            program + "-audit",
                                            text(AUDIT_PATTERN))));
        }
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Waits briefly for lines that are not written yet. Call before the process ends. */
    public static void flush() {
        if (LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
            for (var all = root.iteratorForAppenders(); all.hasNext(); ) {
                if (all.next() instanceof DetachedAppender detached) {
                    detached.flush(Duration.ofSeconds(2));
                }
            }
        }
    }

    private static Appender<ILoggingEvent> toolMessages(LoggerContext context) {
        return console(context, "System.err", text(TOOL_PATTERN));
    }

    /** Where the log files go; empty for standard output. */
    private static Optional<Path> folder() {
        if (setting("apogeemq.logTo", "APOGEE_LOG_TO").equals("stdout")) {
            return Optional.empty();
        }
        Path home = Path.of(System.getProperty("apogeemq.home", "."));
        Path logs = StateDirectory.of(home, System.getenv()).resolve("logs");
        return Optional.of(Path.of(System.getProperty("apogeemq.logDir", logs.toString())));
    }

    private static Appender<ILoggingEvent> serverLog(
            LoggerContext context,
            Optional<Path> into,
            String program,
            Encoder<ILoggingEvent> encoder) {
        if (into.isEmpty()) {
            return console(context, "System.out", encoder);
        }
        Path folder = into.get();
        if (!canWrite(folder, folder.resolve(program + ".log"))) {
            System.err.println(
                    "cannot write logs to '"
                            + folder
                            + "', so they follow here; "
                            + StateDirectory.ADVICE
                            + ", or JAVA_OPT_EXT=-Dapogeemq.logDir=DIR for logs alone");
            return console(context, "System.err", encoder);
        }
        return file(context, folder, program, encoder);
    }

    private static Encoder<ILoggingEvent> serverFormat() {
        String format = setting("apogeemq.logFormat", "APOGEE_LOG_FORMAT");
        if (format.equalsIgnoreCase("json")) {
            return new JsonLines();
        }
        if (!format.isEmpty() && !format.equalsIgnoreCase("text")) {
            System.err.println(
                    "warning: log format '" + format + "' is neither text nor json; using text");
        }
        return text(PATTERN);
    }

    private static Encoder<ILoggingEvent> text(String pattern) {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setPattern(pattern);
        encoder.setCharset(StandardCharsets.UTF_8);
        return encoder;
    }

    private static String setting(String property, String variable) {
        return System.getProperty(property, System.getenv().getOrDefault(variable, ""));
    }

    private static boolean canWrite(Path folder, Path file) {
        try {
            DurableFiles.onDisk().createPrivateDirectory(folder);
            return Files.isWritable(Files.exists(file) ? file : folder);
        } catch (IOException e) {
            return false;
        }
    }

    private static ConsoleAppender<ILoggingEvent> console(
            LoggerContext context, String target, Encoder<ILoggingEvent> encoder) {
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setTarget(target);
        return started(context, appender, encoder);
    }

    private static RollingFileAppender<ILoggingEvent> file(
            LoggerContext context, Path folder, String program, Encoder<ILoggingEvent> encoder) {
        Path file = folder.resolve(program + ".log");
        RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
        appender.setContext(context);
        appender.setFile(file.toString());
        FixedWindowRollingPolicy rolling = new FixedWindowRollingPolicy();
        rolling.setContext(context);
        rolling.setParent(appender);
        rolling.setFileNamePattern(folder.resolve(program + ".%i.log.gz").toString());
        rolling.setMinIndex(1);
        rolling.setMaxIndex(OLD_FILES);
        rolling.start();
        SizeBasedTriggeringPolicy<ILoggingEvent> trigger = new SizeBasedTriggeringPolicy<>();
        trigger.setContext(context);
        trigger.setMaxFileSize(FileSize.valueOf(FILE_SIZE));
        trigger.start();
        appender.setRollingPolicy(rolling);
        appender.setTriggeringPolicy(trigger);
        return started(context, appender, encoder);
    }

    private static <A extends OutputStreamAppender<ILoggingEvent>> A started(
            LoggerContext context, A appender, Encoder<ILoggingEvent> encoder) {
        encoder.setContext(context);
        encoder.start();
        appender.setContext(context);
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }
}
