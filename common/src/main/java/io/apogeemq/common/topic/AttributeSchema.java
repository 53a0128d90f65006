package io.apogeemq.common.topic;

import io.apogeemq.common.config.NearestName;
import java.util.List;
import java.util.Optional;

/** All attributes of topics, or all of groups. */
public record AttributeSchema(List<Attribute<?>> all) {
    public Optional<Attribute<?>> find(String name) {
        return all.stream().filter(it -> it.name().equals(name)).findAny();
    }

    /** The known name that a mistyped one may mean. */
    public Optional<String> nearest(String name) {
        return NearestName.to(name, names());
    }

    /** What is wrong with the name or the value. */
    public Optional<String> problem(String name, String value) {
        if (find(name).isPresent()) {
            return valueProblem(name, value);
        }
        String hint =
                nearest(name)
                        .map(it -> "did you mean '" + it + "'?")
                        .orElse("known are " + String.join(", ", names()));
        return Optional.of("is not known; " + hint);
    }

    /** What is wrong with the value; empty also if the name is not known. */
    public Optional<String> valueProblem(String name, String value) {
        return find(name).flatMap(it -> it.problem(value));
    }

    /** See {@link Attribute#stored}. */
    public String stored(String name, String value) {
        return find(name).map(it -> it.stored(value)).orElse(value);
    }

    private List<String> names() {
        return all.stream().map(Attribute::name).toList();
    }
}
