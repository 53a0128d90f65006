package io.apogeemq.admin.cli.pipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.logging.ControlCharacters;
import io.apogeemq.remoting.json.WireJson;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.channels.Pipe;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.HexFormat;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * Writes one line for each message, until there are enough or the pipe is closed. It escapes control codes for a pipe too, since
 * that may end in a terminal, unless the user asks for raw bytes.
 */
final class MessagePrinter {
    private static final int SHOWN_BYTES = 1000;
    private static final int SHOWN_BINARY_BYTES = 16;
    private static final HexFormat BYTE_ESCAPES = HexFormat.of().withPrefix("\\x").withUpperCase();

    /** The line of a body takes several times its size. */
    private static final int MAX_BODY_BYTES =
            (int) Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 24);

    private final Invocation call;
    private final OutputStream out;
    private final boolean isBodyAlone;
    private final boolean isRaw;
    private long wanted;
    private boolean isClosed;

    MessagePrinter(Invocation call) {
        this.call = call;
        this.out = new BufferedOutputStream(call.streams().out(), 64 * 1024);
        this.isBodyAlone = call.arguments().has("bodies");
        this.wanted = call.arguments().longOr("count", Long.MAX_VALUE, 1, Long.MAX_VALUE);
        this.isRaw = call.arguments().has("raw");
        if ((isBodyAlone || isRaw) && call.isJson()) {
            throw new UsageProblem(
                    "only one of --"
                            + (isRaw ? "raw" : "bodies")
                            + " and --output json can be given");
        }
        if (isRaw && isForTerminal(call)) {
            throw new UsageProblem(
                    "--raw writes control codes as they are; send it to a file or a pipe, or use --bodies");
        }
    }

    /** Java can't tell that of the output alone, so the script for Unix does. */
    private static boolean isForTerminal(Invocation call) {
        return call.environment().containsKey("MQADMIN_TO_TERMINAL")
                || (File.separatorChar == '\\' && System.console() != null);
    }

    boolean wantsMore() {
        return wanted > 0 && !isClosed;
    }

    void print(String brokerName, MessageExt message) {
        Optional<byte[]> body = bodyOf(brokerName, message);
        if (body.isEmpty()) {
            return;
        }
        try {
            if (isRaw) {
                out.write(body.get());
            } else if (isBodyAlone) {
                writeText(body.get(), body.get().length);
            } else if (call.isJson()) {
                out.write(
                        WireJson.bytes(
                                json -> MessageLine.write(json, brokerName, message, body.get())));
            } else {
                writeShortLine(brokerName, message, body.get());
            }
            if (!isRaw) {
                out.write('\n');
            }
            wanted--;
        } catch (IOException e) {
            closeAfter(e);
        }
    }

    void flush() {
        try {
            if (!isClosed) {
                out.flush();
            }
        } catch (IOException e) {
            closeAfter(e);
        }
    }

    /** Java tells a closed pipe from a full disk only by its text. */
    private void closeAfter(IOException failure) {
        isClosed = true;
        String text = String.valueOf(failure.getMessage());
        if (!text.matches("(?i).*(pipe|connection reset).*") && !meansClosedPipe(text)) {
            throw new CommandFailed("cannot write the output: " + text);
        }
    }

    /** The system translates its errors, so this provokes one to compare with. */
    private static boolean meansClosedPipe(String text) {
        try {
            Pipe pipe = Pipe.open();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                pipe.source().close();
                sink.write(ByteBuffer.allocate(1));
            }
            return false;
        } catch (IOException e) {
            return text.equals(e.getMessage());
        }
    }

    /** A message that can't be shown must not hide those after it. */
    private Optional<byte[]> bodyOf(String brokerName, MessageExt message) {
        String problem = message.isPacked() ? "it is a damaged batch" : "it is too large";
        try {
            if (!message.isPacked() && message.body().length <= MAX_BODY_BYTES) {
                return Optional.of(
                        BodyCodec.plainBody(message.sysFlag(), message.body(), MAX_BODY_BYTES));
            }
        } catch (MqException e) {
            problem = e.getMessage();
        }
        call.warn(
                "message %s is left out: %s. A body above %s MiB needs a larger MQADMIN_HEAP."
                        .formatted(place(brokerName, message), problem, MAX_BODY_BYTES >> 20));
        call.exitWith(1);
        return Optional.empty();
    }

    private void writeShortLine(String brokerName, MessageExt message, byte[] body)
            throws IOException {
        var head = new StringJoiner("  ", "", "  ");
        head.add(TimeText.millis(message.storeTimestamp())).add(place(brokerName, message));
        message.tags().ifPresent(it -> head.add("tag=" + it));
        message.keys().forEach(it -> head.add("key=" + it));
        message.messageGroup().ifPresent(it -> head.add("messageGroup=" + it));
        message.liteTopic().ifPresent(it -> head.add("liteTopic=" + it));
        message.priority().ifPresent(it -> head.add("priority=" + it));
        write(head.toString());
        int shown = shownBytes(body);
        writeText(body, shown);
        if (body.length > shown) {
            write("... (" + body.length + " bytes)");
        }
    }

    private static int shownBytes(byte[] body) {
        int ofText = Math.min(body.length, SHOWN_BYTES);
        for (int i = 0; i < ofText; i++) {
            if (body[i] == 0) {
                return Math.min(ofText, SHOWN_BINARY_BYTES);
            }
        }
        return ofText;
    }

    private static String place(String brokerName, MessageExt message) {
        return brokerName + ":" + message.queueId() + "@" + message.queueOffset();
    }

    /** Writes the first bytes. Those that are not UTF-8 are shown in hexadecimal. */
    private void writeText(byte[] body, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(body, 0, length);
        CharBuffer chars = CharBuffer.allocate(Math.min(length + 1, 4096));
        CharsetDecoder decoder = UTF_8.newDecoder();
        CoderResult result;
        do {
            result = decoder.decode(bytes, chars.clear(), length == body.length);
            write(chars.flip().toString());
            if (result.isError()) {
                write(BYTE_ESCAPES.formatHex(new byte[] {bytes.get()}));
            }
        } while (!result.isUnderflow());
    }

    private void write(String text) throws IOException {
        out.write(ControlCharacters.escape(text).getBytes(UTF_8));
    }
}
