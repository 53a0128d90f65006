package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of the reply to POP_MESSAGE (200050). {@link PoppedMessage} makes receipts of it.
 *
 * <pre>
 * entries are joined by ';', and there is one run of records for each mark and queue
 * startOffsetInfo   mark queueId firstOffset
 * msgOffsetInfo     mark queueId offset,offset,...
 * orderCountInfo    mark queueId count, and: mark qo(queueId)%(offset) count; earlier deliveries, if orderly
 * </pre>
 *
 * Source: wire spec, requests-core, "POP".
 *
 * @param restNum messages that are still to be popped
 */
public record PopMessageResponseHeader(
        long popTime,
        long invisibleTime,
        int reviveQid,
        long restNum,
        String startOffsetInfo,
        String msgOffsetInfo,
        String orderCountInfo)
        implements CommandHeader {

    /** Of an answer without messages. */
    public static final PopMessageResponseHeader NOTHING =
            new PopMessageResponseHeader(0, 0, 0, 0, "", "", "");

    public static PopMessageResponseHeader read(HeaderFields in) {
        return new PopMessageResponseHeader(
                in.longOr("popTime", 0),
                in.longOr("invisibleTime", 0),
                in.intOr("reviveQid", 0),
                in.longOr("restNum", 0),
                in.stringOr("startOffsetInfo", ""),
                in.stringOr("msgOffsetInfo", ""),
                in.stringOr("orderCountInfo", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("popTime", popTime);
        out.put("invisibleTime", invisibleTime);
        out.put("reviveQid", reviveQid);
        out.put("restNum", restNum);
        out.putUnlessEmpty("startOffsetInfo", startOffsetInfo);
        out.putUnlessEmpty("msgOffsetInfo", msgOffsetInfo);
        out.putUnlessEmpty("orderCountInfo", orderCountInfo);
    }
}
