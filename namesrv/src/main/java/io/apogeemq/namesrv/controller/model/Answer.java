package io.apogeemq.namesrv.controller.model;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.BoundBody;
import java.util.Optional;

/**
 * What became of a command.
 *
 * @param code a constant of {@link ResponseCode}
 * @param remark why it was refused; empty if it was not
 * @param group the broker group after the command; empty if there is none
 */
public record Answer(int code, String remark, Optional<BrokerGroup> group) implements BoundBody {
    public Answer {
        requireNonNull(remark, "remark");
        requireNonNull(group, "group");
    }

    public boolean isSuccess() {
        return code == ResponseCode.SUCCESS;
    }
}
