package io.apogeemq.e2e.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A client without credentials. It sends, pulls and poses as a server, and prints each new kind of answer
 * as {@code FROM TO REQUEST CODE}, where the code is {@code none} if no answer has come.
 *
 * <pre>
 * arguments   once|always  TOPIC  FROM>HOST:PORT...
 * </pre>
 */
final class Stranger {
    private static final String SEND =
            """
        {"code":10,"extFields":{"producerGroup":"stranger","topic":"%s","defaultTopic":"TBW102","defaultTopicQueueNums":"1",\
        "queueId":"0","sysFlag":"0","bornTimestamp":"1","flag":"0","bname":"broker-a"},"language":"JAVA","version":407}""";
    private static final String PULL =
            """
        {"code":11,"extFields":{"consumerGroup":"TOOLS_CONSUMER","topic":"%s","queueId":"0","queueOffset":"0","maxMsgNums":"1",\
        "sysFlag":"4","commitOffset":"0","suspendTimeoutMillis":"0","subscription":"*","subVersion":"0","expressionType":"TAG",\
        "bname":"broker-a"},"language":"JAVA","version":407}""";
    private static final String TABLES =
            "{\"code\":21,\"extFields\":{\"topic\":\"%s\"}}"; // as a slave asks
    private static final String HEARTBEAT =
            """
        {"code":904,"extFields":{"clusterName":"%s","brokerAddr":"127.0.0.1:1","brokerName":"x"},"language":"JAVA","version":407}""";

    private Stranger() {}

    public static void main(String[] args) throws InterruptedException {
        Set<String> printed = new HashSet<>();
        do {
            for (String way : List.of(args).subList(2, args.length)) {
                for (String request :
                        way.endsWith(":9876") ? List.of(HEARTBEAT) : List.of(SEND, PULL, TABLES)) {
                    String line =
                            way.replace('>', ' ')
                                    + " "
                                    + request.replaceAll("(?s)\\D*(\\d+).*", "$1")
                                    + " "
                                    + ask(way.split("[>:]", -1), request.formatted(args[1]));
                    if (printed.add(line)) {
                        System.out.println(line);
                    }
                }
            }
            Thread.sleep(args[0].equals("always") ? 2000 : 0);
        } while (args[0].equals("always"));
    }

    private static String ask(String[] way, String header) {
        try (var socket = new Socket()) {
            socket.bind(new InetSocketAddress(way[0], 0));
            socket.connect(new InetSocketAddress(way[1], Integer.parseInt(way[2])), 3000);
            socket.setSoTimeout(10_000);
            byte[] bytes = header.getBytes(UTF_8);
            var out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(4 + bytes.length + 1);
            out.writeInt(bytes.length);
            out.write(bytes);
            out.write('x');
            var in = new DataInputStream(socket.getInputStream());
            in.readInt();
            String answer = new String(in.readNBytes(in.readInt() & 0xFFFF), UTF_8);
            if (answer.contains("AclException")) { // RocketMQ 4 has no code for it
                return "16";
            }
            return answer.contains("\"code\":")
                    ? answer.replaceAll("(?s).*?\"code\":(\\d+).*", "$1")
                    : "none";
        } catch (IOException e) {
            return "none";
        }
    }
}
