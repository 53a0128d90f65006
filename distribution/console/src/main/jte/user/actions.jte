@import io.apogeemq.common.access.Action
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.user.Account
@import java.util.List
@param Ui ui
@param List<Account> accounts
@param List<String> problems
<%-- The buttons and dialogs that change a user. It has an account for each way in which brokers know it. --%>
!{String name = accounts.get(0).name();}
!{Link home = Link.to("users", name);}
!{boolean isSuper = ui.visitor().mayOpen("users");}
@if(isSuper)
  @template.ui.opener(ui = ui, dialog = "rule", text = ui.t("user.rule.add"))
@endif
@template.ui.dialog(ui = ui, id = "rule", title = ui.t("user.rule.add"), action = home.slash("rules").url(), submit = ui.t("user.rule.submit"), content = @`
  <div class="fields">
    <label class="field"><span>${ui.t("user.resource")}</span>
      <input name="resource" required autocomplete="off" spellcheck="false">
      <small>${ui.t("user.resource.hint")}</small>
    </label>
    <label class="field"><span>${ui.t("user.decision")}</span>
      <select name="decision"><option value="allow">${ui.t("user.allow")}</option><option value="deny">${ui.t("user.deny")}</option></select>
    </label>
  </div>
  <div class="field" role="group" aria-label="${ui.t("user.actions")}"><span>${ui.t("user.actions")}</span>
    <div class="toolbar">
      @for(Action action : Action.values())
        <label><input type="checkbox" name="actions" value="${action.toString()}"> ${action.toString()}</label>
      @endfor
      <label><input type="checkbox" name="actions" value="All"> All</label>
    </div>
    <small>${ui.t("user.actions.hint")}</small>
  </div>
  @template.message.field(name = "sourceIps", label = ui.t("user.sourceIp"), example = ui.t("user.sourceIps.example"))
  <label><input type="checkbox" name="fallback" value="true"> ${ui.t("user.rule.fallback")}</label>
  <label><input type="checkbox" name="replace" value="true"> ${ui.t("user.rule.replace")}</label>
  @template.change.partial(ui = ui, problems = problems)
`)
@template.ui.opener(ui = ui, dialog = "password", text = ui.t("user.password.change"), plain = true)
@template.ui.dialog(ui = ui, id = "password", title = ui.t("user.password.change"), action = home.url(), submit = ui.t("change.save"), content = @`
  <p class="muted">${ui.t("user.password.hint")}</p>
  @template.user.password(ui = ui)
  <label><input type="checkbox" name="rotation" value="start" checked="${!isSuper}" required="${!isSuper}"> ${ui.t("user.rotation.start")}</label>
  @template.change.partial(ui = ui, problems = problems)
`)
@if(accounts.stream().anyMatch(Account::rotating))
  @template.user.question(ui = ui, user = name, id = "finish", name = "rotation", value = "finish", problems = problems)
@endif
@if(!name.equals(ui.visitor().name()))
  @template.ui.opener(ui = ui, dialog = "type", text = ui.t("user.type.change"), plain = true)
  @template.ui.dialog(ui = ui, id = "type", title = ui.t("user.type.change"), action = home.url(), submit = ui.t("change.save"), content = @`
    @template.user.type(ui = ui, isSuper = accounts.stream().allMatch(Account::superUser))
    @template.change.partial(ui = ui, problems = problems)
  `)
  @if(!accounts.stream().allMatch(Account::enabled))
    @template.user.question(ui = ui, user = name, id = "enable", name = "enabled", value = "true", problems = problems)
  @endif
  @if(accounts.stream().anyMatch(Account::enabled))
    @template.user.question(ui = ui, user = name, id = "disable", name = "enabled", value = "false", problems = problems)
  @endif
  @template.ui.opener(ui = ui, dialog = "delete", text = ui.t("topic.delete.submit"), danger = true)
  @template.ui.dialog(ui = ui, id = "delete", title = ui.t("topic.delete.title", name), action = home.slash("delete").url(), submit = ui.t("topic.delete.submit"), danger = true, confirmName = name, content = @`
    @template.ui.notice(tone = "bad", content = @`${ui.t("user.delete.hint")}`)
    @template.change.partial(ui = ui, problems = problems)
  `)
@endif
