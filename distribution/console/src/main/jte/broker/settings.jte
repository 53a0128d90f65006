@import io.apogeemq.broker.config.SetKeys
@import io.apogeemq.console.broker.BrokerPages
@import io.apogeemq.console.broker.ChangedSetting
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param BrokerPages.SettingsQuery input
@param BrokerPages.Settings view
@template.broker.frame(ui = ui, name = input.rows().broker(), content = @`
  @template.ui.filter(ui = ui, value = input.rows().q(), label = ui.t("broker.filterKeys"), more = @`
    @template.broker.member(ui = ui, shown = view.member(), members = view.members())
    @if(view.member().isOurs())
      <label><input type="checkbox" name="changed" value="true" checked="${input.changed()}"> ${ui.t("broker.changed.only")}</label>
    @endif
  `)
  <section class="card" id="rows" data-live="5">
    @if(view.values().isEmpty())
      @template.ui.empty(title = ui.t("frame.noMatch"))
    @else
      <table class="pairs rows" aria-label="${ui.t("broker.settings")}">
        <tbody>
        @for(var row : view.values().entrySet())
          !{ChangedSetting change = view.changed().get(row.getKey());}
          !{boolean isChanged = change != null && !change.derived();}
          <tr class="${isChanged ? "changed" : null}">
            <th scope="row">${row.getKey()} @if(isChanged)@template.ui.badge(tone = "info", text = ui.t("broker.changed"))@endif</th>
            <td>
              <span class="mono">${row.getValue().isEmpty() ? Ui.UNKNOWN : row.getValue()}</span>
              @if(change != null)
                <small>${change.defaultValue().isEmpty() ? ui.t("broker.default.none") : ui.t("broker.default", change.defaultValue())}</small>
              @endif
            </td>
          </tr>
        @endfor
        </tbody>
      </table>
    @endif
  </section>
  @if(ui.policy().mayChange() && view.member().isOurs())
    <section class="card card-head">
      <div><h2>${ui.t("change.edit")}</h2><p class="muted">${ui.t("broker.edit.hint")}</p></div>
      @template.ui.opener(ui = ui, dialog = "edit", text = ui.t("change.edit"), plain = true)
    </section>
    @template.ui.dialog(ui = ui, id = "edit", title = ui.t("change.edit.title", input.rows().broker()), action = ui.here().path(), submit = ui.t("change.save"), content = @`
      <label class="field"><span>${ui.t("broker.edit.key")}</span>
        <select name="key">@for(var key : SetKeys.all())<option>${key.name()}</option>@endfor</select>
      </label>
      <label class="field"><span>${ui.t("broker.edit.value")}</span><input name="value" required autocomplete="off"></label>
      <label><input type="checkbox" name="dropUnconsumed" value="true"> ${ui.t("topic.edit.dropUnconsumed")}</label>
    `)
  @endif
`)
