package io.apogeemq.s3;

import io.apogeemq.store.archive.ArchiveLocation;
import io.apogeemq.store.archive.ObjectStore;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Sets the AWS SDK up for a location. Credentials come from the SDK's usual chain, which also renews them. */
public final class S3Backend implements ObjectStore.S3 {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(30);

    /** Also ends an upload that a server has stopped reading, which no timeout of the socket does. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(10);

    @Override
    public ObjectStore open(ArchiveLocation location) throws IOException {
        S3ClientBuilder client =
                S3Client.builder()
                        .httpClientBuilder(
                                UrlConnectionHttpClient.builder()
                                        .connectionTimeout(CONNECT_TIMEOUT)
                                        .socketTimeout(SILENCE_TIMEOUT))
                        .overrideConfiguration(
                                it ->
                                        it.retryStrategy(AwsRetryStrategy.standardRetryStrategy())
                                                .apiCallAttemptTimeout(ATTEMPT_TIMEOUT))
                        // Many compatible servers reject the SDK's own checksums and chunks.
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                        // After "Expect: 100-continue", the JDK drops the body of a refusal, with
                        // its code.
                        .serviceConfiguration(
                                it ->
                                        it.chunkedEncodingEnabled(false)
                                                .expectContinueEnabled(false));
        try {
            if (!location.endpoint().isEmpty()) {
                client.endpointOverride(URI.create(location.endpoint()))
                        .forcePathStyle(location.isPathStyle())
                        .region(Region.US_EAST_1);
            }
            if (!location.region().isEmpty()) {
                client.region(Region.of(location.region()));
            }
            return new Bucket(client.build(), location);
        } catch (SdkException | IllegalArgumentException e) {
            throw new IOException(
                    "the archive '"
                            + location.place()
                            + "' can't be opened, check archiveRegion and archiveEndpoint: "
                            + e.getMessage(),
                    e);
        }
    }
}
