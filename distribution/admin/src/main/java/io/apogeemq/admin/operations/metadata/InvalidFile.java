package io.apogeemq.admin.operations.metadata;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.util.List;
import java.util.stream.Collectors;

/** A file has mistakes. The message has a line for each. */
public final class InvalidFile extends MqException {
    private static final long serialVersionUID = 1L;

    private final transient List<Mistake> mistakes;

    InvalidFile(List<Mistake> mistakes) {
        super(
                ErrorCategory.CALLER,
                mistakes.stream()
                        .map(it -> it.file() + ":" + it.line() + ": " + it.problem())
                        .collect(Collectors.joining("\n")));
        this.mistakes = mistakes;
    }

    public List<Mistake> mistakes() {
        return mistakes;
    }
}
