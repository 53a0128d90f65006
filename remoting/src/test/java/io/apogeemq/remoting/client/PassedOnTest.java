package io.apogeemq.remoting.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.RemotingException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PassedOnTest {
    @ParameterizedTest
    @CsvSource({
        "14, 'this broker is a slave: only its master takes this request', true",
        "14, 'this broker is changing its role, try again', true",
        "1, 'in-sync replicas not enough: 1 of 2', true",
        "0, 'in-sync replicas not enough: stored, with a warning', false",
        "14, 'this master has lost its lease', false",
        "1, 'it is not known whether it takes effect', false"
    })
    void theTextDecidesWithoutTheField(int code, String remark, boolean isTurnedAway) {
        assertEquals(isTurnedAway, PassedOn.isTurnedAway(RemotingCommand.response(code, remark)));
    }

    @Test
    void theFieldDecidesWhateverTheText() {
        assertTrue(PassedOn.isTurnedAway(received("other words", "SLAVE")));
        assertFalse(PassedOn.isTurnedAway(received(Reason.SLAVE.text(), "OF_A_LATER_RELEASE")));
    }

    @Test
    void onlyAnUnsentRequestIsReportedAsNotTaken() {
        var unsent = new RemotingException.ConnectFailed("master", new IOException("refused"));

        assertEquals(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                PassedOn.unanswered(new CompletionException(unsent)).responseCode());
        assertEquals(
                ResponseCode.SYSTEM_ERROR,
                PassedOn.unanswered(new RemotingException.Closed("master")).responseCode());
    }

    private static RemotingCommand received(String remark, String reason) {
        ByteBuf frame = Unpooled.buffer();
        new FrameEncoder()
                .encode(
                        RemotingCommand.response(
                                ResponseCode.SERVICE_NOT_AVAILABLE,
                                remark,
                                out -> out.put("refusal", reason)),
                        frame);
        return new FrameDecoder(FrameDecoder.MAX_FRAME_BYTES, new HeaderLayouts()).decode(frame);
    }
}
