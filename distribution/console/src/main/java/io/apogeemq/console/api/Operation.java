package io.apogeemq.console.api;

import java.util.Optional;

/**
 * One operation of the API.
 *
 * @param path below {@code /api/v1}
 * @param output the record of a JSON answer; empty for a stream or a download
 * @param mediaType of the answer
 */
public record Operation(
        String method,
        String path,
        String summary,
        Class<?> input,
        Optional<Class<?>> output,
        String mediaType) {}
