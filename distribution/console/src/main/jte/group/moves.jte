@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.group.ResetPages
@param Ui ui
@param ResetPages.Moves moves
<div class="table-wrap"><table>
  <thead><tr>
    <th scope="col">${ui.t("message.queue")}</th>
    <th scope="col" class="num">${ui.t("group.reset.from")}</th>
    <th scope="col" class="num">${ui.t("group.reset.offset")}</th>
    <th scope="col" class="num">${ui.t("group.reset.skipped")}</th>
    <th scope="col" class="num">${ui.t("group.reset.repeated")}</th>
  </tr></thead>
  <tbody>
    @for(ResetPages.Move move : moves.queues())
      <tr>
        <th scope="row">${move.brokerName()} / ${move.queueId()}</th>
        <td class="num muted">${ui.number(move.from())}</td>
        <td class="num heavy">${ui.number(move.offset())}</td>
        <td class="num">${ui.number(move.skipped())}</td>
        <td class="num">${ui.number(move.repeated())}</td>
      </tr>
    @endfor
  </tbody>
</table></div>
