package io.apogeemq.simulation;

import java.nio.file.Path;

/** A changed byte in the first log file of a member. */
record DamagedByte(BrokerHost member, int position, byte original) {
    private static final Path FILE = BrokerHost.logFile(0);

    /** Hits the first place that has a text. */
    static DamagedByte at(BrokerHost member, String text) {
        int position = member.logText().indexOf(text);
        byte original = member.disk().bytesOf(FILE, position, 1)[0];
        member.disk().damage(FILE, position, new byte[] {(byte) ~original});
        return new DamagedByte(member, position, original);
    }

    boolean isRepaired() {
        return member.disk().bytesOf(FILE, position, 1)[0] == original;
    }
}
