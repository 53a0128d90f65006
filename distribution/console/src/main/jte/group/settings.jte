@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.group.GroupPages
@param Ui ui
@param GroupPages.Name input
@param GroupPages.Settings view
@template.group.frame(ui = ui, group = input.group(), tab = "settings", content = @`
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
  <p class="muted">${ui.t("group.settings.change")}</p>
`)
