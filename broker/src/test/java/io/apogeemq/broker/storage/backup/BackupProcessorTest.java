package io.apogeemq.broker.storage.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.backup.BackupRangeRequestHeader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The requests of a backup, over sockets. */
@Live
class BackupProcessorTest {

    @TempDir Path directory;

    @Test
    void servesOnlyTheLogOfItsSessionAndOnlyInItsTerm() {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.send("Orders", 0);
            var begun = broker.call(RequestCode.BEGIN_BACKUP, CommandHeader.EMPTY);
            long session = begun.number("session");
            long end = begun.number("logEnd");
            var all = new BackupRangeRequestHeader(session, 0, end);
            broker.send("Orders", 0);

            assertEquals(end, broker.call(RequestCode.READ_BACKUP_LOG, all).body().length);
            assertEquals(end, broker.call(RequestCode.MARK_BACKUP_LOG, all).number("to"));
            for (long[] range : new long[][] {{0, end + 1}, {-1, end}, {1, 1}, {0, 1L << 32}}) {
                var wrong = new BackupRangeRequestHeader(session, range[0], range[1]);
                assertEquals(
                        ResponseCode.INVALID_PARAMETER,
                        broker.call(RequestCode.READ_BACKUP_LOG, wrong).code());
            }

            broker.restart();
            assertEquals(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    broker.call(RequestCode.READ_BACKUP_LOG, all).code());
        }
    }
}
