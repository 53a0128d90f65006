package io.apogeemq.testkit;

import io.apogeemq.store.file.StoreFiles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;

/**
 * The local disk, reported as if it consisted of its free space. A broker refuses messages on a disk
 * that is 90 per cent full, as those of laptops and build servers often are.
 */
record RoomyDisk(StoreFiles disk) implements InvocationHandler {

    static StoreFiles files() {
        return (StoreFiles)
                Proxy.newProxyInstance(
                        StoreFiles.class.getClassLoader(),
                        new Class<?>[] {StoreFiles.class},
                        new RoomyDisk(StoreFiles.onDisk()));
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("totalBytes")) {
            return disk.usableBytes((Path) arguments[0]);
        }
        try {
            return method.invoke(disk, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
