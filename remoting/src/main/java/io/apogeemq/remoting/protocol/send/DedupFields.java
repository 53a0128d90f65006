package io.apogeemq.remoting.protocol.send;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What ApogeeMQ adds to a {@link SendMessageResponseHeader} for a topic that de-duplicates. Apache's
 * clients ignore it.
 *
 * <pre>
 * dedup    true
 * places   only if a message was a repeat; for each message of the request, joined with ',':
 *          queueId:queueOffset, or queueId:queueOffset:id with the id in URL-safe Base64
 * </pre>
 *
 * @param isOn whether the topic de-duplicates on this broker
 * @param places empty if all messages were new, and so follow each other in one queue
 */
public record DedupFields(boolean isOn, List<Place> places) implements CommandHeader {
    public static final DedupFields OFF = new DedupFields(false, List.of());
    public static final DedupFields ALL_NEW = new DedupFields(true, List.of());

    /**
     * Where a message is stored.
     *
     * @param otherId its unique id there, if that differs from the one in the request; else empty
     */
    public record Place(int queueId, long queueOffset, String otherId) {

        private static Place parse(String text) {
            String[] parts = text.split(":", -1);
            if (parts.length < 2) {
                throw new IllegalArgumentException("place '" + text + "' has no queue offset");
            }
            String id =
                    parts.length == 2
                            ? ""
                            : new String(Base64.getUrlDecoder().decode(parts[2]), UTF_8);
            return new Place(Integer.parseInt(parts[0]), Long.parseLong(parts[1]), id);
        }

        private String text() {
            String position = queueId + ":" + queueOffset;
            return otherId.isEmpty()
                    ? position
                    : position
                            + ":"
                            + Base64.getUrlEncoder().encodeToString(otherId.getBytes(UTF_8));
        }
    }

    public DedupFields {
        places = List.copyOf(places);
    }

    /**
     * @throws IllegalArgumentException if the places are malformed
     */
    public static DedupFields read(HeaderFields in) {
        if (!in.booleanOr("dedup", false)) {
            return OFF;
        }
        String text = in.stringOr("places", "");
        if (text.isEmpty()) {
            return ALL_NEW;
        }
        List<Place> places = new ArrayList<>();
        for (String place : text.split(",", -1)) {
            places.add(Place.parse(place));
        }
        return new DedupFields(true, places);
    }

    @Override
    public void write(HeaderWriter out) {
        if (isOn) {
            out.put("dedup", true);
        }
        if (!places.isEmpty()) {
            out.put("places", places.stream().map(Place::text).collect(Collectors.joining(",")));
        }
    }
}
