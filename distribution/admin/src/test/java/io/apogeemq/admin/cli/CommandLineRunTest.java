package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.client.error.TimedOutException;
import io.apogeemq.common.MissedDeadline;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.RemotingException;
import org.junit.jupiter.api.Test;
import org.opentest4j.AssertionFailedError;

class CommandLineRunTest {
    private static final String TIMEOUT = new TimedOutException("a send", 3000).getMessage();

    @Test
    void aTimedOutRequestIsAMissedDeadline() {
        var request = RemotingCommand.request(17, CommandHeader.EMPTY);
        String silence = new RemotingException.TimedOut("broker", request, 5000).getMessage();

        assertThrows(MissedDeadline.class, failedWith(silence)::assertSucceeded);
        assertThrows(MissedDeadline.class, failedWith(TIMEOUT)::assertSucceeded);
    }

    @Test
    void anyOtherErrorIsFinal() {
        assertThrows(AssertionFailedError.class, failedWith("")::assertSucceeded);
        assertThrows(AssertionFailedError.class, failedWith(TIMEOUT + "\ndenied")::assertSucceeded);
    }

    private static CommandLineRun failedWith(String error) {
        return new CommandLineRun(1, "", error);
    }
}
