package io.apogeemq.compare.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alibaba.fastjson2.JSON;
import com.alibaba.fastjson2.JSONObject;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.remoting.code.ResponseCode;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/** Asks one broker as a push consumer does: on one connection, with one pull of 32 messages for each queue. */
final class FramePuller implements Puller {
    private static final String PULL =
            """
            {"code":11,"extFields":{"commitOffset":"0","consumerGroup":"%s","expressionType":"TAG",\
            "maxMsgNums":"32","queueId":"%d","queueOffset":"#","subVersion":"0","subscription":"*",\
            "suspendTimeoutMillis":"0","sysFlag":"4","topic":"%s"},"flag":0,"language":"JAVA",\
            "opaque":%d,"serializeTypeCurrentRPC":"JSON","version":493}""";

    private final List<String> pulls = new ArrayList<>(); // by opaque
    private final long[] offsets;
    private final SocketChannel socket;
    private final ByteBuffer out = ByteBuffer.allocateDirect(1 << 20);
    private final ByteBuffer in = ByteBuffer.allocateDirect(256 << 10);
    private int underWay;

    FramePuller(Endpoints endpoints, List<Topic> topics, int queues, String group)
            throws IOException {
        offsets = new long[topics.size() * queues];
        for (int i = 0; i < offsets.length; i++) {
            pulls.add(PULL.formatted(group, i % queues, topics.get(i / queues).name(), i));
            ask(i);
        }
        try (AdminClient admin = AdminClient.connect(endpoints.servers())) {
            String[] broker = admin.cluster().masters().get(0).address().split(":", 2);
            socket =
                    SocketChannel.open(
                            new InetSocketAddress(broker[0], Integer.parseInt(broker[1])));
        }
        socket.socket().setTcpNoDelay(true);
    }

    private void ask(int queue) {
        byte[] header =
                pulls.get(queue).replace("#", Long.toString(offsets[queue])).getBytes(UTF_8);
        out.putInt(Integer.BYTES + header.length).putInt(header.length).put(header);
        underWay++;
    }

    @Override
    public int next() throws IOException {
        socket.write(out.flip());
        out.clear();
        if (underWay == 0 || socket.read(in) < 0) {
            throw new EOFException("the broker gives no more messages");
        }
        int messages = 0;
        in.flip();
        while (in.remaining() > Integer.BYTES
                && in.remaining() >= Integer.BYTES + in.getInt(in.position())) {
            int end = in.getInt() + in.position();
            byte[] header = new byte[in.getInt()];
            in.get(header).position(end);
            messages += count(JSON.parseObject(header));
        }
        in.compact();
        return messages;
    }

    private int count(JSONObject answer) throws IOException {
        underWay--;
        int code = answer.getIntValue("code");
        if (code == ResponseCode.PULL_NOT_FOUND) {
            return 0;
        }
        int queue = answer.getIntValue("opaque");
        long before = offsets[queue];
        if (code == ResponseCode.SUCCESS) {
            offsets[queue] = answer.getJSONObject("extFields").getLongValue("nextBeginOffset");
        } else if (code != ResponseCode.PULL_RETRY_IMMEDIATELY) {
            throw new IOException("a pull has failed: " + answer);
        }
        ask(queue);
        return (int) (offsets[queue] - before);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
