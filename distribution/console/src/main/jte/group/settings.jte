@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.group.GroupPages
@param Ui ui
@param GroupPages.Name input
@param GroupPages.Settings view
@template.group.frame(ui = ui, group = input.group(), tab = "settings", actions = @`
  @template.ui.opener(ui = ui, dialog = "edit", text = ui.t("change.edit"))
`, content = @`
  @template.ui.problems(ui = ui, problems = view.problems())
  @if(view.brokers().stream().map(GroupPages.BrokerSettings::settings).distinct().count() > 1)
    @template.ui.notice(tone = "warn", content = @`${ui.t("group.settings.differ")}`)
  @endif
  <div class="grid-2">
    @for(GroupPages.BrokerSettings broker : view.brokers())
      <section class="card">
        <div class="card-head"><h2>${broker.brokerName()}</h2></div>
        <dl class="facts mono">
          @for(var setting : broker.settings().entrySet())
            <dt>${setting.getKey()}</dt><dd>${setting.getValue()}</dd>
          @endfor
        </dl>
      </section>
    @endfor
  </div>
  <p class="muted wrap">${ui.t("group.retryMaxTimes.hint")}</p>
  @if(ui.policy().mayChange())
    <section class="card card-head">
      <div><h2>${ui.t("group.delete")}</h2><p class="muted">${ui.t("group.delete.loses")}</p></div>
      @template.ui.opener(ui = ui, dialog = "delete", text = ui.t("group.delete"), danger = true)
    </section>
  @endif
  @template.ui.dialog(ui = ui, id = "edit", title = ui.t("change.edit.title", input.group()), action = Link.group(input.group()).slash("settings").url(), submit = ui.t("change.save"), content = @`
    @template.group.fields(ui = ui, present = view.brokers().stream().map(GroupPages.BrokerSettings::config).toList())
    @template.change.partial(ui = ui, problems = view.problems())
  `)
  @template.ui.dialog(ui = ui, id = "delete", title = ui.t("topic.delete.title", input.group()), action = Link.group(input.group()).slash("delete").url(), submit = ui.t("topic.delete.submit"), danger = true, confirmName = input.group(), content = @`
    @template.ui.notice(tone = "bad", content = @`${ui.t("group.delete.loses")}`)
    @template.change.plan(ui = ui, of = Link.group(input.group()).slash("deletion"))
    @if(view.group().members().orElse(0) > 0)
      @template.ui.notice(tone = "warn", content = @`${ui.t("group.delete.online")}`)
    @endif
    <label><input type="checkbox" name="keepOffsets" value="true"> ${ui.t("group.delete.keepOffsets")}</label>
    <label><input type="checkbox" name="dropUnconsumed" value="true"> ${ui.t("group.delete.dropUnconsumed")}</label>
    @template.change.partial(ui = ui, problems = view.problems())
  `)
`)
