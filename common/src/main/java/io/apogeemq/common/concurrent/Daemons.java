package io.apogeemq.common.concurrent;

import java.util.concurrent.ThreadFactory;

/** Makes threads that don't keep the process alive. */
public final class Daemons {

    private Daemons() {}

    /** A thread that is not started yet. */
    public static Thread thread(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    /** For an executor whose threads all have one name. */
    public static ThreadFactory named(String name) {
        return work -> thread(name, work);
    }
}
