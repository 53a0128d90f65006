package io.apogeemq.admin.cli.bench;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Request frames that are encoded once and patched for each request: all variable numbers have a
 * fixed width. They match those of Apache's Java client with default JSON headers.
 */
final class RawFrames {
    private static final int SEND_MESSAGE_V2 = 310;
    private static final int SEND_BATCH_MESSAGE = 320;
    private static final int PULL_MESSAGE = 11;
    private static final int PULL_WITH_SUBSCRIPTION = 4;
    private static final int PULL_MAY_SUSPEND = 2;

    /** Opaque numbers always have ten digits, so that patching keeps the frame's length. */
    static final int FIRST_OPAQUE = 1_000_000_000;

    private static final String NUMBER = "0".repeat(19); // to be replaced

    private RawFrames() {}

    /** The opaque of a connection's nth request. It starts over before it would overflow. */
    static int opaque(long request) {
        return FIRST_OPAQUE + (int) (request % (1 << 30));
    }

    /** A send of one message. */
    static Template send(String topic, int queueId, byte[] body) {
        return frame(SEND_MESSAGE_V2, sendFields(topic, queueId, false, properties()), body);
    }

    /** A send of one message with the first delay level. */
    static Template sendDelayed(String topic, int queueId, byte[] body) {
        String delayed = properties() + "DELAY\0011\002";
        return frame(SEND_MESSAGE_V2, sendFields(topic, queueId, false, delayed), body);
    }

    /** A send of one message with a patchable delivery time. */
    static Template sendTimed(String topic, int queueId, byte[] body) {
        String timed = properties() + "TIMER_DELIVER_MS\1" + NUMBER + '\2';
        return frame(SEND_MESSAGE_V2, sendFields(topic, queueId, false, timed), body);
    }

    /** A batch send. */
    static Template batch(String topic, int queueId, byte[] body, int count) {
        byte[] properties = properties().getBytes(StandardCharsets.UTF_8);
        int each = 4 + 4 + 4 + 4 + 4 + body.length + 2 + properties.length;
        ByteBuffer bodies = ByteBuffer.allocate(each * count);
        for (int i = 0; i < count; i++) {
            bodies.putInt(each).putInt(0).putInt(0).putInt(0).putInt(body.length).put(body);
            bodies.putShort((short) properties.length).put(properties);
        }
        return frame(
                SEND_BATCH_MESSAGE, sendFields(topic, queueId, true, properties()), bodies.array());
    }

    /** A pull with a patchable queue offset. */
    static Template pull(
            String topic, String group, int queueId, int maxMessages, int suspendMillis) {
        int sysFlag = PULL_WITH_SUBSCRIPTION | (suspendMillis > 0 ? PULL_MAY_SUSPEND : 0);
        String fields =
                "\"bname\":\"bench\",\"commitOffset\":\"0\",\"consumerGroup\":\""
                        + group
                        + "\",\"expressionType\":\"TAG\",\"maxMsgNums\":\""
                        + maxMessages
                        + "\",\"queueId\":\""
                        + queueId
                        + "\",\"queueOffset\":\""
                        + NUMBER
                        + "\",\"subVersion\":\"0\",\"subscription\":\"*\""
                        + ",\"suspendTimeoutMillis\":\""
                        + suspendMillis
                        + "\",\"sysFlag\":\""
                        + sysFlag
                        + "\",\"topic\":\""
                        + topic
                        + "\"";
        return frame(PULL_MESSAGE, fields, new byte[0]);
    }

    private static String sendFields(String topic, int queueId, boolean batch, String properties) {
        return "\"a\":\"bench\",\"b\":\""
                + topic
                + "\",\"c\":\"TBW102\",\"d\":\"4\",\"e\":\""
                + queueId
                + "\",\"f\":\"0\",\"g\":\"1795336123516\",\"h\":\"0\",\"i\":\""
                + properties.replace("\1", "\\u0001").replace("\2", "\\u0002")
                + "\",\"j\":\"0\",\"k\":\"false\",\"m\":\""
                + batch
                + "\",\"n\":\"bench\"";
    }

    private static String properties() {
        return "UNIQ_KEY\0017F00000100002427930946E096DF7000\002WAIT\001true\002TAGS\001bench\002";
    }

    private static Template frame(int code, String fields, byte[] body) {
        String header =
                "{\"code\":"
                        + code
                        + ",\"extFields\":{"
                        + fields
                        + "},\"flag\":0,\"language\":\"JAVA\",\"opaque\":"
                        + FIRST_OPAQUE
                        + ",\"serializeTypeCurrentRPC\":\"JSON\",\"version\":493}";
        byte[] headerBytes = header.getBytes(StandardCharsets.UTF_8);
        ByteBuffer frame = ByteBuffer.allocate(8 + headerBytes.length + body.length);
        frame.putInt(4 + headerBytes.length + body.length)
                .putInt(headerBytes.length)
                .put(headerBytes)
                .put(body);
        return Template.of(frame.array());
    }

    /** An encoded frame with the positions of its variable numbers. */
    record Template(byte[] bytes, int opaqueAt, int numberAt, int bodyAt) {
        static Template of(byte[] frame) {
            int bodyAt = 8 + ByteBuffer.wrap(frame).getInt(4);
            String head = new String(frame, 0, bodyAt, StandardCharsets.ISO_8859_1);
            return new Template(
                    frame,
                    head.lastIndexOf("\"opaque\":") + "\"opaque\":".length(),
                    head.indexOf(NUMBER), // unused without one
                    bodyAt);
        }

        /** Appends the frame with this opaque to {@code out}. */
        void put(ByteBuffer out, int opaque) {
            int start = out.position();
            out.put(bytes);
            putDigits(out, start + opaqueAt, 10, opaque);
        }

        /** The same, with this queue offset or delivery time. */
        void put(ByteBuffer out, int opaque, long number) {
            int start = out.position();
            put(out, opaque);
            putDigits(out, start + numberAt, NUMBER.length(), number);
        }

        private static void putDigits(ByteBuffer out, int at, int digits, long value) {
            long rest = value;
            for (int i = at + digits - 1; i >= at; i--) {
                out.put(i, (byte) ('0' + rest % 10));
                rest /= 10;
            }
        }
    }
}
