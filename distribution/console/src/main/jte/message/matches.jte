@import io.apogeemq.common.topic.TopicName
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.message.FoldedMessage
@import io.apogeemq.console.message.MessageRow
@import io.apogeemq.console.message.SearchPages
@param Ui ui
@param SearchPages.Matches matches
@param String none
<%-- The copies of one message, or the messages with a key. --%>
@template.ui.problems(ui = ui, problems = matches.problems())
<section class="card" id="matches">
  @if(matches.messages().isEmpty())
    @template.ui.empty(title = matches.next().isPresent() ? ui.t("message.notYetFound") : none)
  @else
    <div class="table-wrap"><table class="lines" aria-label="${ui.t("message.copies")}">
      <thead><tr>
        <th scope="col" class="col-message">${ui.t("message.storedAndId")}</th>
        <th scope="col" class="col-state">${ui.t("message.where")}</th>
        @if(ui.policy().showsContent())
          <th scope="col" class="col-keys">${ui.t("message.keys")}</th>
          <th scope="col">${ui.t("message.body")}</th>
        @endif
        <th scope="col" class="col-tag"><span class="visually-hidden">${ui.t("message.open")}</span></th>
      </tr></thead>
      <tbody>
        @for(FoldedMessage folded : FoldedMessage.of(matches.messages()))
          !{MessageRow row = folded.row();}
          <tr>
            <th scope="row"><a href="${row.url()}">${ui.exactTime(row.storeTimestamp())}</a><span class="below mono muted">${row.msgId()}</span></th>
            <td>
              @template.message.place(ui = ui, topic = row.addressedTopic(), owner = row.group())
              @if(!row.isParked())<span class="muted">· ${row.brokerName()} / ${row.queueId()} / ${Long.toString(row.queueOffset())}</span>@endif
              @for(var state : row.states())<span class="below">@template.message.state(ui = ui, state = state, withGroup = row.group().isEmpty())</span>@endfor
              @if(!folded.copies().isEmpty())
                <details class="below" open="${row.states().isEmpty()}">
                  <summary class="muted">${ui.t("message.folded", folded.copies().size())}</summary>
                  @for(MessageRow copy : folded.copies())
                    <span class="below"><a href="${copy.url()}">${ui.exactTime(copy.storeTimestamp())}</a> ${ui.t(TopicName.isDeadLetter(copy.topic()) ? "message.state.DEAD_LETTER" : "message.retry")} · ${copy.group()}</span>
                  @endfor
                </details>
              @endif
            </td>
            @if(ui.policy().showsContent())
              <td class="mono">${row.keys().orElse("")}</td>
              @template.message.preview(ui = ui, row = row)
            @endif
            <td class="num"><a class="button small" href="${row.url()}">${ui.t("message.open")}</a></td>
          </tr>
        @endfor
      </tbody>
    </table></div>
  @endif
  @if(matches.next().isPresent())
    <nav class="pager" aria-label="${ui.t("pager")}">
      <span>${ui.t("message.moreTopics")}</span>
      <a class="button small" rel="next" href="${ui.here().with("fromTopic", matches.next().get()).url()}">${ui.t("message.goOn")}</a>
    </nav>
  @endif
</section>
