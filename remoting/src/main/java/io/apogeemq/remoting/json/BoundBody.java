package io.apogeemq.remoting.json;

/**
 * A record whose components are the members of a JSON object, by the rules of {@link
 * io.apogeemq.remoting.bind}. {@link WireJson#read} and {@link JsonObject#as} read it.
 *
 * <p>A component has one of these types, or is an optional, a list, a set or a map of them:
 *
 * <ul>
 *   <li>a String, a number, a boolean or a {@code MessageQueue};
 *   <li>another bound record, or a {@link JsonBody} with a static {@code read(JsonObject)};
 *   <li>an enum or another value that travels as text. The first of its static methods {@code
 *       named}, {@code parse} and {@code valueOf} reads it.
 * </ul>
 *
 * <p>Maps are written in the order of their keys.
 */
public interface BoundBody extends JsonBody {

    @Override
    default void write(JsonOut out) {
        BodyWriter.writeRecord(this, out);
    }
}
