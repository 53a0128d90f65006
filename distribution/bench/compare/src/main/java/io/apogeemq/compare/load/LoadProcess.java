package io.apogeemq.compare.load;

import io.apogeemq.compare.method.Pace;
import io.apogeemq.compare.method.Sample;
import io.apogeemq.compare.method.Side;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;

/**
 * A load in a JVM of its own. So each client has its own libraries, and the sides share neither heap
 * nor compiled code. The parent sends a pace through a pipe, and gets a sample back.
 */
public final class LoadProcess implements Side {
    private final ObjectOutputStream requests;
    private final ObjectInputStream samples;

    /** @param process runs {@link #main} */
    public LoadProcess(Process process, Load load, Target target) throws IOException {
        requests = new ObjectOutputStream(process.getOutputStream());
        requests.writeObject(load);
        requests.writeObject(target);
        requests.flush();
        samples = new ObjectInputStream(process.getInputStream());
    }

    @Override
    public Sample round(Pace pace) throws Exception {
        try {
            requests.writeObject(pace);
            requests.flush();
            return (Sample) samples.readObject();
        } catch (IOException e) {
            throw new IOException("the load has ended; its file load.log says why", e);
        }
    }

    public static void main(String[] args) throws Exception {
        Thread.currentThread()
                .setUncaughtExceptionHandler(
                        (thread, failure) -> {
                            failure.printStackTrace();
                            Runtime.getRuntime()
                                    .halt(1); // the threads of the client would keep the JVM alive
                        });
        ObjectOutputStream samples = new ObjectOutputStream(System.out);
        samples.flush();
        System.setOut(System.err);
        ObjectInputStream requests = new ObjectInputStream(System.in);
        Load load = (Load) requests.readObject();
        Side side = load.open((Target) requests.readObject());
        while (true) {
            samples.writeObject(side.round((Pace) requests.readObject()));
            samples.flush();
        }
    }
}
