@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.message.SendPages
@param Ui ui
@param SendPages.Form view
@template.topic.frame(ui = ui, topic = view.topic(), tab = "send", content = @`
  @if(ui.policy().mayChange())
    <form class="card" id="send" method="post" action="${ui.here().path()}" hx-post="${ui.here().path()}" hx-swap="none" hx-sync="this:drop">
      <div class="card-head"><h2>${ui.t("topic.tab.send")}</h2></div>
      <div class="card-body">
        <label class="field"><span>${ui.t("message.body")}</span>
          <textarea name="body" rows="10" required spellcheck="false"></textarea>
        </label>
        <div class="fields">
          @template.message.field(name = "tag", label = ui.t("message.tag"))
          @template.message.field(name = "keys", label = ui.t("message.keys"), example = ui.t("message.send.keys"))
          @template.message.field(name = "deliverAt", label = ui.t("message.send.deliverAt"), example = ui.t("message.send.deliverAt.hint"))
        </div>
        <label class="field"><span>${ui.t("message.properties")}</span>
          <textarea name="property" rows="3" spellcheck="false" placeholder="${ui.t("message.send.properties")}"></textarea>
        </label>
        <p class="form-error" role="alert"></p>
        <div class="actions"><button class="button primary" type="submit">${ui.t("message.send")}</button></div>
      </div>
    </form>
    <section class="card">
      <div class="card-head"><h2>${ui.t("message.send.curl")}</h2></div>
      <div class="card-body">@template.ui.command(ui = ui, text = view.curl())</div>
    </section>
  @else
    @template.ui.notice(content = @`${ui.t("message.send.readOnly")}`)
  @endif
`)
