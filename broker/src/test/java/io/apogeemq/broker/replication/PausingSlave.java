package io.apogeemq.broker.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.replica.AttachReplicaRequestHeader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;

/** A slave of an empty master that confirms what it receives, unless it is paused. */
public final class PausingSlave implements AutoCloseable {
    private final Socket socket;
    private final DataOutputStream out;
    private long reported; // guarded by this
    private boolean isPaused; // the same

    public PausingSlave(BrokerFixture master) throws IOException {
        Answer attached =
                master.call(
                        RequestCode.ATTACH_REPLICA,
                        new AttachReplicaRequestHeader(
                                "SampleCluster", "brk-a", 1, "127.0.0.1:1", 0, 0, true));
        assertEquals(ResponseCode.SUCCESS, attached.code(), attached.remark());
        socket = new Socket("127.0.0.1", master.broker().port() + 1);
        socket.setTcpNoDelay(true);
        out = new DataOutputStream(socket.getOutputStream());
        out.writeLong(StreamFormat.GREETING);
        out.writeLong(attached.number("ticket"));
        report(0);
        new Thread(this::follow, "test-slave").start();
    }

    private void follow() {
        try {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            while (true) {
                long offset = in.readLong();
                int bytes = in.readInt();
                in.skipNBytes(Long.BYTES + bytes);
                report(offset + bytes);
            }
        } catch (IOException e) {
            // One side has closed the connection.
        }
    }

    private synchronized void report(long end) throws IOException {
        reported = isPaused ? reported : end;
        out.writeLong(reported);
    }

    /** Stays connected, but confirms nothing more. */
    public synchronized void pause() {
        isPaused = true;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
