@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.message.MessageRow
@import java.util.List
@param Ui ui
@param List<MessageRow> view
@for(MessageRow row : view)
  <tr>
    <th scope="row"><a href="${row.url()}" title="${row.msgId()}">${ui.exactTime(row.storeTimestamp())}</a></th>
    <td>@if(!row.tag().isEmpty())@template.ui.badge(text = row.tag())@endif</td>
    @if(ui.policy().showsContent())
      <td class="mono">${row.keys().orElse("")}</td>
      <td class="mono muted">${row.preview().orElse("")}</td>
    @else
      <td class="mono">${row.msgId()}</td>
    @endif
    <td class="num">${ui.bytes(row.bodyBytes())}</td>
    <td class="muted" title="${ui.t("message.offset")} ${row.queueOffset()}">${row.brokerName()} / ${row.queueId()}</td>
  </tr>
@endfor
