package io.apogeemq.admin.operations.group;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;

/** The present state of a group forbids a move, so nothing was changed. */
public final class GroupConflict extends MqException {
    private static final long serialVersionUID = 1L;

    GroupConflict(String message) {
        super(ErrorCategory.CALLER, message);
    }
}
