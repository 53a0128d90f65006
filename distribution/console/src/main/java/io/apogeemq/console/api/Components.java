package io.apogeemq.console.api;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** What the API sees of records and enums. */
final class Components {
    private static final ClassValue<List<RecordComponent>> SHOWN =
            new ClassValue<>() {
                @Override
                protected List<RecordComponent> computeValue(Class<?> type) {
                    List<RecordComponent> shown =
                            Arrays.stream(type.getRecordComponents())
                                    .filter(it -> !it.isAnnotationPresent(PageOnly.class))
                                    .toList();
                    shown.forEach(it -> it.getAccessor().setAccessible(true));
                    return shown;
                }
            };

    private Components() {}

    /** The components of a record that appear in JSON. */
    static List<RecordComponent> shown(Class<?> type) {
        return SHOWN.get(type);
    }

    /** The components of an input, with those of nested records in place of these. */
    static List<RecordComponent> flattened(Class<?> type) {
        List<RecordComponent> all = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            if (component.getType().isRecord()) {
                all.addAll(flattened(component.getType()));
            } else {
                all.add(component);
            }
        }
        return all;
    }

    /** Whether an input takes the body of the request as it is. */
    static boolean takesRawBody(Class<?> type) {
        return flattened(type).stream().anyMatch(it -> it.getType() == byte[].class);
    }

    /** {@code NOT_YET} is {@code not-yet}. */
    static String word(Object constant) {
        return ((Enum<?>) constant).name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static List<String> words(Class<?> enumType) {
        return Arrays.stream(enumType.getEnumConstants()).map(Components::word).toList();
    }
}
