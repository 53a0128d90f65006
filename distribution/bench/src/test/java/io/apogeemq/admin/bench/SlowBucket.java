package io.apogeemq.admin.bench;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A distant S3 server for {@code measure-archive}: {@code PORT FOLDER MILLIS}. It answers each request after that
 * time, and prints the size of each range that it serves. It checks no signature or checksum, and lists nothing.
 */
public final class SlowBucket {
    private static final byte[] EMPTY_LIST =
            "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>"
                    .getBytes(StandardCharsets.UTF_8);

    /** Amazon's answer to an upload repeats this header. */
    private static final String CRC = "x-amz-checksum-crc32";

    private SlowBucket() {}

    public static void main(String[] args) throws IOException {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        var address =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]));
        long latencyNanos = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(args[2]));
        HttpServer server = HttpServer.create(address, 64);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        for (long end = System.nanoTime() + latencyNanos;
                                System.nanoTime() - end < 0; ) {
                            LockSupport.parkNanos(end - System.nanoTime());
                        }
                        String name = exchange.getRequestURI().getRawPath().replace('/', '_');
                        answer(exchange, Path.of(args[1], name));
                    }
                });
        server.start();
        System.out.println("boot success");
    }

    private static void answer(HttpExchange exchange, Path object) throws IOException {
        String range = exchange.getRequestHeaders().getFirst("Range");
        if (exchange.getRequestMethod().equals("PUT")) {
            Files.copy(exchange.getRequestBody(), object, StandardCopyOption.REPLACE_EXISTING);
            Optional.ofNullable(exchange.getRequestHeaders().getFirst(CRC))
                    .ifPresent(it -> exchange.getResponseHeaders().add(CRC, it));
            exchange.sendResponseHeaders(200, -1);
        } else if (range == null) {
            exchange.sendResponseHeaders(200, EMPTY_LIST.length);
            exchange.getResponseBody().write(EMPTY_LIST);
        } else {
            String[] ends = range.split("[=-]", -1);
            long from = Long.parseLong(ends[1]);
            long size = Files.size(object);
            long last = Math.min(Long.parseLong(ends[2]), size - 1);
            byte[] bytes = new byte[(int) (last - from + 1)];
            try (var file = new RandomAccessFile(object.toFile(), "r")) {
                file.seek(from);
                file.readFully(bytes);
            }
            System.out.println("served " + bytes.length);
            exchange.getResponseHeaders()
                    .add("Content-Range", "bytes " + from + '-' + last + '/' + size);
            exchange.sendResponseHeaders(206, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }
}
