package io.apogeemq.s3;

import io.apogeemq.store.archive.ArchiveLocation;
import io.apogeemq.store.archive.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Objects below a prefix of a bucket. The SDK repeats a request twice after throttling, a server's error or a lost
 * answer. A repeated upload has the same bytes, so it needs no condition, which many servers lack.
 *
 * <p>Threads: safe for any thread.
 */
final class Bucket implements ObjectStore {

    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final int MAX_MESSAGE_CHARS = 400;

    /** The CRC is tried again after so many uploads with MD5: its failure may have had another cause. */
    private static final int UPLOADS_BETWEEN_TRIES = 100;

    private interface Call<T> {
        T make() throws IOException;
    }

    private final S3Client client;
    private final String place;
    private final String bucket;
    private final String prefix;
    private final AtomicInteger uploadsWithMd5 = new AtomicInteger(); // that are still to come

    Bucket(S3Client client, ArchiveLocation location) {
        this.client = client;
        this.place = location.place();
        this.bucket = location.bucket();
        this.prefix = location.prefix();
    }

    /** The server must verify an upload, so that the log is not deleted for bytes that were damaged on the way. */
    @Override
    public void put(String name, List<byte[]> parts) throws IOException {
        boolean triesCrc = uploadsWithMd5.get() <= 0;
        if (triesCrc && isStoredWithCrc(name, parts)) {
            return;
        }
        String md5 = md5Of(parts);
        call("written", () -> upload(name, parts, it -> it.contentMD5(md5)));
        uploadsWithMd5.updateAndGet(left -> triesCrc ? UPLOADS_BETWEEN_TRIES : left - 1);
    }

    /**
     * MD5 takes a quarter of the CPU time of archiving, and a CRC next to none. But some servers refuse the CRC, each
     * in its own way, and others ignore it. One that has verified it names it in the answer.
     */
    private boolean isStoredWithCrc(String name, List<byte[]> parts) {
        var crc = new CRC32();
        parts.forEach(crc::update);
        String sum =
                base64(ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
        try {
            return sum.equals(upload(name, parts, it -> it.checksumCRC32(sum)).checksumCRC32());
        } catch (SdkException | UncheckedIOException e) {
            return false; // if the CRC is not the cause, the upload with MD5 reports it
        }
    }

    private PutObjectResponse upload(
            String name, List<byte[]> parts, Consumer<PutObjectRequest.Builder> checksum) {
        long length = parts.stream().mapToLong(it -> it.length).sum();
        return client.putObject(
                it -> checksum.accept(it.bucket(bucket).key(prefix + name)),
                RequestBody.fromContentProvider(
                        () -> joined(parts), length, "application/octet-stream"));
    }

    private static InputStream joined(List<byte[]> parts) {
        return new SequenceInputStream(
                Collections.enumeration(parts.stream().map(ByteArrayInputStream::new).toList()));
    }

    private static String md5Of(List<byte[]> parts) throws IOException {
        try {
            MessageDigest md5 = MessageDigest.getInstance("MD5");
            parts.forEach(md5::update);
            return base64(md5.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("this JVM has no MD5, which uploads need", e);
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    @Override
    public byte[] read(String name, long position, int length) throws IOException {
        String range = "bytes=" + position + '-' + (position + length - 1);
        return call(
                "read",
                () -> {
                    try {
                        return client.getObject(
                                it -> it.bucket(bucket).key(prefix + name).range(range),
                                (response, body) -> rangeOf(response, body, position, length));
                    } catch (NoSuchKeyException e) {
                        throw new NoSuchFileException(
                                name, null, "the archive '" + place + "' has no such object");
                    } catch (S3Exception e) {
                        if (e.statusCode() == RANGE_NOT_SATISFIABLE) {
                            return new byte[0];
                        }
                        throw e;
                    }
                });
    }

    /** HTTP lets a server ignore the range, and send the whole object. */
    private static byte[] rangeOf(
            GetObjectResponse response, InputStream body, long position, int length)
            throws IOException {
        long skipped = response.contentRange() == null ? position : 0;
        long announced = Objects.requireNonNullElse(response.contentLength(), -1L);
        if (announced >= 0 && skipped >= announced) {
            return new byte[0];
        }
        body.skipNBytes(skipped);
        if (announced < 0) {
            return body.readNBytes(length);
        }
        byte[] bytes = new byte[(int) Math.min(length, announced - skipped)];
        if (body.readNBytes(bytes, 0, bytes.length) < bytes.length) {
            throw new IOException("the answer ended early");
        }
        return bytes;
    }

    @Override
    public void list(String folder, Consumer<Listed> each) throws IOException {
        call(
                "listed",
                () -> {
                    client
                            .listObjectsV2Paginator(it -> it.bucket(bucket).prefix(prefix + folder))
                            .contents()
                            .stream()
                            .filter(it -> !it.key().endsWith("/")) // stands for a folder
                            .forEach(
                                    it ->
                                            each.accept(
                                                    new Listed(
                                                            it.key().substring(prefix.length()),
                                                            it.size())));
                    return true;
                });
    }

    @Override
    public void delete(String name) throws IOException {
        call(
                "cleaned",
                () -> {
                    try {
                        client.deleteObject(it -> it.bucket(bucket).key(prefix + name));
                    } catch (NoSuchKeyException e) {
                        // S3 answers with success here, but not every compatible server does.
                    }
                    return true;
                });
    }

    /** A listing says why it fails, which HEAD does not. Without the right to it, S3 also denies reads of missing objects. */
    @Override
    public void check() throws IOException {
        call(
                "listed",
                () -> client.listObjectsV2(it -> it.bucket(bucket).prefix(prefix).maxKeys(1)));
    }

    private <T> T call(String participle, Call<T> call) throws IOException {
        String failure = "the archive '" + place + "' can't be " + participle + ": ";
        try {
            return call.make();
        } catch (AwsServiceException e) {
            String code = e.awsErrorDetails() == null ? null : e.awsErrorDetails().errorCode();
            String answer = code == null ? "status " + e.statusCode() : code;
            throw new IOException(
                    failure + "the server answers " + answer + messageOf(e) + advice(answer, e), e);
        } catch (SdkException | UncheckedIOException e) {
            throw new IOException(failure + e.getMessage(), e);
        }
    }

    /** The server's own words, on one line. */
    private static String messageOf(AwsServiceException e) {
        String message = e.awsErrorDetails() == null ? null : e.awsErrorDetails().errorMessage();
        if (message == null || message.isBlank()) {
            return "";
        }
        String line = message.replaceAll("\\p{Cntrl}+", " ").strip();
        return " ('" + line.substring(0, Math.min(line.length(), MAX_MESSAGE_CHARS)) + "')";
    }

    private static String advice(String code, AwsServiceException e) {
        return switch (code) {
            case "NoSuchBucket" -> "; create the bucket, or correct archiveLocation";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch" ->
                    "; correct the broker's AWS credentials";
            case "ExpiredToken", "InvalidToken", "TokenRefreshRequired" ->
                    "; give the broker new AWS credentials, or a role whose credentials it can renew";
            case "AccessDenied", "status 403" ->
                    "; the broker's AWS credentials need s3:ListBucket, s3:GetObject, s3:PutObject and s3:DeleteObject";
            case "PermanentRedirect",
                    "AuthorizationHeaderMalformed",
                    "IllegalLocationConstraintException" ->
                    "; set archiveRegion to the bucket's region";
            // Aliyun OSS and Tencent COS
            case "SecondLevelDomainForbidden", "PathStyleDomainForbidden" ->
                    "; set archivePathStyle=false";
            case "RequestTimeTooSkewed" -> "; correct this machine's clock";
            case "InvalidObjectState" ->
                    "; move the objects to a storage class that can be read at once";
            default -> e.isThrottlingException() ? "; it is overloaded" : "";
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
