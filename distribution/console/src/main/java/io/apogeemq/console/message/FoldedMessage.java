package io.apogeemq.console.message;

import io.apogeemq.admin.output.message.RelatedRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A row of a search: a message with its retries and dead letters, newest first. */
public record FoldedMessage(MessageRow row, List<MessageRow> copies) {
    /** Where the original was not found, the newest copy of each group stands for it. */
    public static List<FoldedMessage> of(List<MessageRow> newestFirst) {
        Map<MessageRow, List<MessageRow>> copies = new HashMap<>();
        for (MessageRow row : newestFirst) {
            MessageRow head = row.group().isEmpty() ? row : headOf(row, newestFirst);
            List<MessageRow> ofHead = copies.computeIfAbsent(head, it -> new ArrayList<>());
            if (!head.equals(row)) {
                ofHead.add(row);
            }
        }
        return newestFirst.stream()
                .filter(copies::containsKey)
                .map(it -> new FoldedMessage(it, copies.get(it)))
                .toList();
    }

    private static MessageRow headOf(MessageRow copy, List<MessageRow> all) {
        List<MessageRow> related =
                all.stream()
                        .filter(it -> it.msgId().equals(copy.msgId()))
                        .filter(it -> RelatedRecords.shareOrigin(it.followed(), copy.followed()))
                        .toList();
        return related.stream()
                .filter(it -> it.group().isEmpty())
                .reduce((newer, older) -> older)
                .or(
                        () ->
                                related.stream()
                                        .filter(it -> it.group().equals(copy.group()))
                                        .findFirst())
                .orElse(copy);
    }
}
