package io.apogeemq.e2e.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Lists the fields of a gRPC answer by their paths, such as {@code status.code}. */
final class ProtobufFields {
    /** Texts for people, times, addresses, and handles that a client only passes back. */
    private static final Pattern VARYING =
            Pattern.compile(
                    "(^|.*\\.)(message|port|store_host|store_timestamp|transaction_id|\\w+_handle|1ST_POP_TIME|POP_CK)");

    private ProtobufFields() {}

    static Map<String, String> of(Message message) {
        Map<String, String> fields = new TreeMap<>();
        add("", message, fields);
        return fields;
    }

    private static void add(String path, Object value, Map<String, String> fields) {
        if (VARYING.matcher(path).matches()) {
            fields.put(path, "*");
        } else if (value instanceof List<?> list) {
            for (int i = 0; i < list.size(); i++) {
                if (list.get(i) instanceof MapEntry<?, ?> entry) {
                    add(path + '.' + entry.getKey(), entry.getValue(), fields);
                } else {
                    add(path + '.' + i, list.get(i), fields);
                }
            }
        } else if (value instanceof Message message) {
            String prefix = path.isEmpty() ? "" : path + '.';
            message.getAllFields()
                    .forEach((field, it) -> add(prefix + field.getName(), it, fields));
        } else {
            fields.put(path, value instanceof ByteString bytes ? bytes.toStringUtf8() : "" + value);
        }
    }
}
