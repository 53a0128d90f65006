package io.apogeemq.logging;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import java.util.Arrays;
import java.util.List;

/** Makes logback's patterns escape {@link ControlCharacters} in messages and exception texts. */
final class EscapingConverters {
    private EscapingConverters() {}

    /** Replaces the standard converters, so that an operator's own patterns escape, too. */
    static void install() {
        for (String word : List.of("m", "msg", "message")) {
            PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put(word, Message::new);
        }
        for (String word : List.of("ex", "exception", "throwable")) {
            PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put(word, StackTrace::new);
        }
    }

    private static final class Message extends MessageConverter {
        @Override
        public String convert(ILoggingEvent event) {
            return ControlCharacters.escape(super.convert(event));
        }
    }

    private static final class StackTrace extends ThrowableProxyConverter {
        @Override
        protected String throwableProxyToString(IThrowableProxy thrown) {
            return super.throwableProxyToString(new Escaped(thrown));
        }
    }

    private record Escaped(IThrowableProxy thrown) implements IThrowableProxy {
        @Override
        public String getMessage() {
            return ControlCharacters.escape(thrown.getMessage());
        }

        @Override
        public String getOverridingMessage() {
            return ControlCharacters.escape(thrown.getOverridingMessage());
        }

        @Override
        public IThrowableProxy getCause() {
            return thrown.getCause() == null ? null : new Escaped(thrown.getCause());
        }

        @Override
        public IThrowableProxy[] getSuppressed() {
            return Arrays.stream(thrown.getSuppressed())
                    .map(Escaped::new)
                    .toArray(IThrowableProxy[]::new);
        }

        @Override
        public String getClassName() {
            return thrown.getClassName();
        }

        @Override
        public StackTraceElementProxy[] getStackTraceElementProxyArray() {
            return thrown.getStackTraceElementProxyArray();
        }

        @Override
        public int getCommonFrames() {
            return thrown.getCommonFrames();
        }

        @Override
        public boolean isCyclic() {
            return thrown.isCyclic();
        }
    }
}
