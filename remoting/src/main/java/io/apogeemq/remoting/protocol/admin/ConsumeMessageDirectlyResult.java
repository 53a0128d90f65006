package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireEnum;

/**
 * Body of the reply to CONSUME_MESSAGE_DIRECTLY (309).
 *
 * <p>Source: wire spec, requests-core, "Broker-to-consumer calls".
 */
public record ConsumeMessageDirectlyResult(
        boolean order,
        @Wire.Default(flag = true) boolean autoCommit,
        // CR_SUCCESS, CR_LATER, CR_ROLLBACK, CR_COMMIT, CR_THROW_EXCEPTION or CR_RETURN_NULL
        @WireEnum.Of(WireEnum.CONSUME_RESULT) String consumeResult,
        @Wire.Sparse String remark,
        @Wire.Name("spentTimeMills") @Wire.Default long spentTimeMillis) // "Mills" on the wire
        implements BoundBody {}
