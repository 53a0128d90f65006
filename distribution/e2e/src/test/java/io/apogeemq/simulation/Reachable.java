package io.apogeemq.simulation;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Finds what a server still refers to. It does not look into the simulation, whose timeline keeps cancelled tasks. */
public final class Reachable {
    private Reachable() {}

    /** For each instance of a class, the classes on the way to it. */
    public static List<String> pathsTo(Class<?> wanted, Object root) {
        List<String> paths = new ArrayList<>();
        var referrers = new IdentityHashMap<Object, Object>();
        referrers.put(root, null);
        for (var open = new ArrayDeque<>(List.of(root)); !open.isEmpty(); ) {
            Object next = open.remove();
            if (wanted.isInstance(next)) {
                var path = new StringBuilder();
                for (Object at = next; at != null; at = referrers.get(at)) {
                    path.insert(0, "/" + at.getClass().getSimpleName());
                }
                paths.add(path.toString());
            }
            for (Object part : partsOf(next)) {
                if (part != null && !referrers.containsKey(part)) {
                    referrers.put(part, next);
                    open.add(part);
                }
            }
        }
        return paths;
    }

    private static Collection<?> partsOf(Object whole) {
        if (whole instanceof Object[] array) {
            return Arrays.asList(array);
        } else if (whole instanceof Collection<?> all) {
            return all;
        } else if (whole instanceof Map<?, ?> map) {
            return List.of(map.keySet(), map.values());
        } else if (whole instanceof Optional<?> optional) {
            return optional.stream().toList();
        } else if (whole instanceof AtomicReference<?> reference) {
            return Optional.ofNullable(reference.get()).stream().toList();
        }
        List<Object> parts = new ArrayList<>();
        for (Class<?> type = whole.getClass(); isOfProduct(type); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
                    field.setAccessible(true);
                    try {
                        parts.add(field.get(whole));
                    } catch (IllegalAccessException e) {
                        throw new IllegalStateException(e);
                    }
                }
            }
        }
        return parts;
    }

    private static boolean isOfProduct(Class<?> type) {
        String name = type.getPackageName();
        return name.startsWith("io.apogeemq")
                && !name.endsWith(".simulation")
                && !name.endsWith(".crash");
    }
}
