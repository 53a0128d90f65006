package io.apogeemq.remoting.bind;

import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** One component of a bound record, as its type and its annotations declare it. */
public final class WireField {

    private final RecordComponent component;
    private final Field field; // Java 17 would generate a class for each accessor method
    private final String name;
    private final Wire.Default declared; // null: none
    private final boolean isSparse;
    private final boolean isInline;

    WireField(RecordComponent component) throws NoSuchFieldException {
        Class<?> owner = component.getDeclaringRecord();
        Wire.Name otherName = component.getAnnotation(Wire.Name.class);
        Wire.Default own = component.getAnnotation(Wire.Default.class);
        this.component = component;
        this.name = otherName == null ? component.getName() : otherName.value();
        this.declared = own == null ? owner.getAnnotation(Wire.Default.class) : own;
        this.isSparse = isOptional() || component.isAnnotationPresent(Wire.Sparse.class);
        this.isInline = component.isAnnotationPresent(Wire.Inline.class);
        this.field = owner.getDeclaredField(component.getName());
        field.setAccessible(true);
    }

    public RecordComponent component() {
        return component;
    }

    /** The name on the wire. */
    public String name() {
        return name;
    }

    public Class<?> type() {
        return component.getType();
    }

    /** Whether the type itself can say that the field is missing. */
    public boolean isOptional() {
        return type() == Optional.class || type() == OptionalLong.class;
    }

    /** Whether it is an error if the field is missing. */
    public boolean isRequired() {
        return declared == null
                && !isSparse
                && type() != boolean.class
                && !Collection.class.isAssignableFrom(type())
                && !Map.class.isAssignableFrom(type());
    }

    /** Whether the field is left out while it has its default. */
    public boolean isSparse() {
        return isSparse;
    }

    /** Whether the component's own fields stand in its place. */
    public boolean isInline() {
        return isInline;
    }

    /** What a missing number, boolean or text stands for. */
    public Object scalarDefault() {
        long number = declared == null ? 0 : declared.value();
        if (type() == int.class) {
            return Math.toIntExact(number);
        }
        if (type() == long.class || type() == double.class) {
            return number;
        }
        if (type() == boolean.class) {
            return declared != null && declared.flag();
        }
        return declared == null ? "" : declared.text();
    }

    /** The value of this component in a record. */
    public Object valueIn(Object record) {
        try {
            return field.get(record);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " can't be read", e);
        }
    }
}
