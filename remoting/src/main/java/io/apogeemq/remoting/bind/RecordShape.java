package io.apogeemq.remoting.bind;

import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The fields and the constructor of a bound record. They are looked up once, at the first use. */
public final class RecordShape {

    private static final Map<Class<?>, RecordShape> SHAPES = new ConcurrentHashMap<>();

    private final List<WireField> fields;
    private final Constructor<?> constructor;

    private RecordShape(Class<?> type) {
        if (!type.isRecord()) {
            throw new IllegalArgumentException(type + " can't be bound: make it a record");
        }
        RecordComponent[] components = type.getRecordComponents();
        var found = new WireField[components.length];
        var types = new Class<?>[components.length];
        try {
            for (int i = 0; i < components.length; i++) {
                found[i] = new WireField(components[i]);
                types[i] = components[i].getType();
            }
            constructor = type.getDeclaredConstructor(types);
        } catch (ReflectiveOperationException e) {
            throw unchecked(e);
        }
        constructor.setAccessible(true);
        fields = List.of(found);
    }

    public static RecordShape of(Class<?> type) {
        return SHAPES.computeIfAbsent(type, RecordShape::new);
    }

    /** The fields in the order of the components. */
    public List<WireField> fields() {
        return fields;
    }

    /** Makes a record of the value that the reader finds for each field. */
    public Object read(Function<WireField, Object> reader) {
        Object[] values = new Object[fields.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = reader.apply(fields.get(i));
        }
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw unchecked(e);
        }
    }

    /** What the called code threw, so that its refusal of a value reaches the peer unchanged. */
    public static RuntimeException unchecked(ReflectiveOperationException failure) {
        if (failure.getCause() instanceof Error error) {
            throw error;
        }
        return failure.getCause() instanceof RuntimeException thrown
                ? thrown
                : new IllegalStateException(failure);
    }
}
