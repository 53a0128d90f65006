@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.message.MessagePages
@import io.apogeemq.console.message.MessageRow
@import io.apogeemq.console.message.MessageView
@param Ui ui
@param MessagePages.Query input
@param MessageView view
!{MessageRow message = view.message();}
!{MessageView.Storage storage = view.storage();}
!{String deadIn = view.deadIn().orElse("");}
@template.layout(ui = ui, title = message.msgId(), parent = deadIn.isEmpty() ? "messages" : "dlq", badges = @`
  <span>@template.message.place(ui = ui, topic = message.addressedTopic(), owner = message.group())</span>
  @if(view.letterState().isPresent())
    <span id="letter-state">@template.ui.badge(tone = view.isOpenLetter() ? "bad" : "plain", text = ui.t("dlq.state." + view.letterState().get()))</span>
  @endif
`, actions = @`
  <button class="button" type="button" data-copy="${message.msgId()}">${ui.t("message.copyId")}</button>
  @if(message.recallHandle().isPresent())
    @template.pending.act(ui = ui, action = Link.to("timers", "recall").with("recallHandle", message.recallHandle().get()), text = ui.t("pending.recall"), question = ui.t("pending.recall.question", message.msgId()))
  @endif
  @if(view.isOpenLetter())
    @template.ui.opener(ui = ui, dialog = "redrive", text = ui.t("dlq.redrive"))
    @if(view.letterState().isPresent())
      @template.ui.opener(ui = ui, dialog = "dismiss", text = ui.t("dlq.dismiss"), danger = true)
    @endif
  @endif
`, content = @`
  @template.ui.problems(ui = ui, problems = view.problems())
  <div class="split">
    <div class="stack">
      @template.message.body(ui = ui, view = view)
      <%-- Only an offset id is cheap to find again. --%>
      <div class="stack" id="fate" data-live="${input.address().id().equals(message.offsetMsgId()) ? "3" : null}">
        @template.message.history(ui = ui, view = view, only = input.group())
      </div>
    </div>
    <div class="stack">
      <section class="card" id="facts">
        <div class="card-head"><h2>${ui.t("message.storage")}</h2></div>
        <dl class="facts">
          @if(!view.originTopic().isEmpty())
            <dt>${ui.t("message.originTopic")}</dt>
            <dd>
              @template.message.place(ui = ui, topic = view.originTopic())
              @if(!view.originId().isEmpty())
                · <a href="${Link.to("messages", view.originId()).url()}">${ui.t("message.original")}</a>
              @endif
            </dd>
          @endif
          <dt>${ui.t("message.tag")}</dt><dd>${message.tag().isEmpty() ? Ui.UNKNOWN : message.tag()}</dd>
          <dt>${ui.t("message.born")}</dt><dd>${ui.exactTime(storage.bornTimestamp())}<br><span class="mono muted">${storage.bornHost()}</span></dd>
          <dt>${ui.t("message.stored")}</dt><dd>${ui.exactTime(message.storeTimestamp())}<br><span class="mono muted">${storage.storeHost()}</span></dd>
          @if(message.isParked())
            <dt>${ui.t("message.parkedIn")}</dt><dd class="muted">${message.topic()}</dd>
          @endif
          <dt>${ui.t("message.queue")}</dt><dd>@template.ui.broker(ui = ui, name = message.brokerName()) / ${message.queueId()}</dd>
          <dt>${ui.t("message.offset")}</dt><dd>${ui.number(message.queueOffset())}</dd>
          <dt>${ui.t("message.logOffset")}</dt><dd>${ui.number(storage.commitLogOffset())}</dd>
          <dt>${ui.t("message.offsetId")}</dt><dd class="mono">${message.offsetMsgId()}</dd>
          <dt>${ui.t("message.size")}</dt>
          <dd>
            ${ui.bytes(storage.storeSize())}
            @if(storage.compressed())@template.ui.badge(text = ui.t("message.compressed"))@endif
            @if(!storage.intact())@template.ui.badge(tone = "bad", text = ui.t("message.damaged"))@endif
          </dd>
          <dt>${ui.t("message.failures")}</dt><dd>${message.reconsumeTimes()}</dd>
          <dt>sysFlag</dt><dd class="mono">0x${Integer.toHexString(storage.sysFlag())}</dd>
        </dl>
      </section>
      @if(view.content().isPresent())
        <section class="card" id="properties">
          <div class="card-head"><h2>${ui.t("message.properties")}</h2></div>
          <dl class="facts mono">
            @for(var property : view.content().get().properties().entrySet())
              <dt>${property.getKey()}</dt><dd>${property.getValue()}@if(MessageView.Content.isTime(property))<br><span class="muted">${ui.time(Long.parseLong(property.getValue()))}</span>@endif</dd>
            @endfor
          </dl>
        </section>
      @endif
    </div>
  </div>
  @if(view.isOpenLetter())
    @template.deadletter.dismiss(ui = ui, id = "dismiss", group = deadIn, title = ui.t("dlq.dismiss.one"), content = @`
      <input type="hidden" name="id" value="${message.offsetMsgId()}">
    `)
    @template.deadletter.redrive(ui = ui, id = "redrive", group = deadIn, title = ui.t("dlq.redrive.one"), content = @`
      <input type="hidden" name="id" value="${message.offsetMsgId()}">
    `)
  @endif
`)
