package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.topic.TopicName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Guesses the topic of a damaged record: follows its lengths, and accepts a legal topic name. */
final class LostTopic {

    private LostTopic() {}

    /** The topic, or an empty text. */
    static String at(LogWindow window, LogFile file, long position) throws IOException {
        long room = file.bytes() - position;
        if (room < RecordLayout.MIN_RECORD_BYTES) {
            return "";
        }
        ByteBuffer head = bytes(window, file, position, RecordLayout.MIN_RECORD_BYTES);
        int sysFlag = head.getInt(RecordLayout.SYS_FLAG);
        boolean isV2 = head.getInt(RecordLayout.MAGIC) == RecordLayout.MAGIC_V2;
        int lengthBytes =
                RecordLayout.topicLengthBytes(isV2 ? RecordLayout.MAGIC_V2 : RecordLayout.MAGIC_V1);
        int body =
                RecordLayout.headerBytes(
                        RecordLayout.bornHostBytes(sysFlag), RecordLayout.storeHostBytes(sysFlag));
        if (body + lengthBytes > room) {
            return "";
        }
        int bodyBytes = bytes(window, file, position + body - 4, 4).getInt(0);
        if (bodyBytes < 0 || bodyBytes > room - body - lengthBytes) {
            return "";
        }
        long at = position + body + bodyBytes;
        ByteBuffer lengthField = bytes(window, file, at, lengthBytes);
        int length = lengthBytes == 1 ? lengthField.get(0) : lengthField.getShort(0);
        if (length <= 0 || length > file.bytes() - at - lengthBytes) {
            return "";
        }
        byte[] name = new byte[length];
        bytes(window, file, at + lengthBytes, length).get(0, name);
        String topic = new String(name, StandardCharsets.US_ASCII);
        return TopicName.hasLegalCharacters(topic) || TopicName.problem(topic).isEmpty()
                ? topic
                : "";
    }

    private static ByteBuffer bytes(LogWindow window, LogFile file, long position, int length)
            throws IOException {
        window.need(file, position, length, file.bytes());
        return window.bytes().slice(window.index(position), length);
    }
}
