package io.apogeemq.admin.diagnosis.finding;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import java.util.List;

/** A value of a finding: exact in JSON, rounded and in the reader's language in a sentence. */
public sealed interface Fact extends JsonBody {
    record Text(String text) implements Fact {
        @Override
        public void write(JsonOut out) {
            out.value(text);
        }
    }

    record Amount(long value, Unit unit) implements Fact {
        @Override
        public void write(JsonOut out) {
            out.value(value);
        }
    }

    /** A sentence names the first few, and counts the others. */
    record Names(List<String> names) implements Fact {
        public Names {
            names = List.copyOf(names);
        }

        @Override
        public void write(JsonOut out) {
            out.beginArray();
            names.forEach(out::value);
            out.endArray();
        }
    }

    enum Unit {
        COUNT,
        /** An id or offset, which people copy: its digits are not grouped. */
        POSITION,
        MILLIS,
        BYTES
    }
}
