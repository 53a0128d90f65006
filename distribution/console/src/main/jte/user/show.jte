@import io.apogeemq.common.access.Action
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.user.Account
@import io.apogeemq.console.user.UserPages
@import java.util.List
@import java.util.Locale
@param Ui ui
@param UserPages.Question input
@param UserPages.Sheet view
!{List<Account> changeable = view.user().variants().stream().flatMap(it -> it.user().stream()).filter(it -> !it.isReadOnly()).toList();}
!{boolean isPartial = !view.user().problems().isEmpty();}
@template.layout(ui = ui, title = input.user(), parent = "users", actions = @`
  @if(!changeable.isEmpty())
    @template.user.actions(ui = ui, accounts = changeable, problems = view.user().problems())
  @endif
`, content = @`
  @template.ui.problems(ui = ui, problems = view.user().problems())
  <div class="stack optional" id="old-password" data-live="${changeable.stream().anyMatch(Account::rotating) ? "5" : null}">
    @if(!view.user().oldPasswordClients().isEmpty())
      @template.ui.notice(tone = "warn", content = @`${ui.t("user.oldPasswordClients", String.join("; ", view.user().oldPasswordClients()))}`)
    @endif
  </div>
  @for(UserPages.Variant variant : view.user().variants())
    !{String brokers = String.join(", ", variant.brokers());}
    @if(variant.user().isEmpty())
      @template.ui.notice(tone = "warn", content = @`${ui.t("user.absent", brokers)}`)
    @else
      !{Account user = variant.user().get();}
      !{boolean mayChange = ui.policy().mayChange() && !user.isReadOnly() && ui.visitor().mayOpen("users");}
      @if(user.isReadOnly())
        @template.ui.notice(content = @`${ui.t("user.readOnly", user.source())}`)
      @endif
      <section class="card rules">
        <div class="card-head">
          <div class="title"><h2>${ui.t("user.rules")}</h2>@template.user.badges(ui = ui, user = user)</div>
          <span class="muted">${brokers} · ${user.source().isEmpty() ? ui.t("user.source.table") : user.source()}</span>
        </div>
        @if(user.superUser() || user.rules().isEmpty())
          <p class="muted">${ui.t(user.superUser() ? "user.super.hint" : "user.noRules")}</p>
        @else
          <div class="table-wrap"><table aria-label="${ui.t("user.rules")}">
            <thead><tr>
              <th scope="col">${ui.t("user.resource")}</th>
              <th scope="col">${ui.t("user.decision")}</th>
              <th scope="col">${ui.t("user.actions")}</th>
              <th scope="col">${ui.t("user.sourceIp")}</th>
              @if(mayChange)<td></td>@endif
            </tr></thead>
            <tbody>
              @for(Account.Grant rule : user.rules())
                <tr>
                  <th scope="row" class="mono name">${rule.resource()}</th>
                  <td>
                    @template.ui.badge(tone = rule.allows() ? "ok" : "bad", text = ui.t(rule.allows() ? "user.allow" : "user.deny"))
                    @if(rule.fallback())
                      <span class="muted">${ui.t("user.fallback")}</span>
                    @endif
                  </td>
                  <td>${String.join(", ", rule.actions())}</td>
                  <td class="${rule.sourceIps().isEmpty() ? "muted" : "mono"}">${rule.sourceIps().isEmpty() ? ui.t("user.anyAddress") : String.join(", ", rule.sourceIps())}</td>
                  @if(mayChange)
                    <td class="num">@template.pending.act(ui = ui, action = Link.to("users", user.name(), "rules", "delete").with("resource", rule.resource()).with("fallback", rule.fallback()).with("partial", isPartial), text = ui.t("user.rule.remove"), question = ui.t(isPartial ? "user.rule.remove.partly" : "user.rule.remove.question", rule.resource()))</td>
                  @endif
                </tr>
              @endfor
            </tbody>
          </table></div>
        @endif
      </section>
    @endif
  @endfor
  <h2>${ui.t("user.explain")}</h2>
  <form class="card query" id="explain" action="${ui.here().path()}">
    <label class="field"><span>${ui.t("user.action")}</span>
      <select name="action">
        @for(Action action : Action.values())
          <option value="${action.name().toLowerCase(Locale.ROOT)}" selected="${action == input.action()}">${action.toString()}</option>
        @endfor
      </select>
    </label>
    @template.message.field(name = "resource", label = ui.t("user.resource"), value = input.resource(), example = "Topic:orders", wide = true)
    @template.message.field(name = "sourceIp", label = ui.t("user.sourceIp"), value = input.sourceIp(), example = "192.0.2.7")
    <div class="actions"><button class="button primary" type="submit">${ui.t("user.explain.submit")}</button></div>
  </form>
  @if(!view.mistake().isEmpty())
    @template.ui.notice(tone = "bad", content = @`<span role="alert">${view.mistake()}</span>`)
  @elseif(view.rulings().isPresent())
    @template.ui.problems(ui = ui, problems = view.rulings().get().problems())
    <section class="card table-wrap" id="rulings">
      <table aria-label="${ui.t("user.explain")}">
        <thead><tr>
          <th scope="col">${ui.t("broker.name")}</th>
          <th scope="col">${ui.t("user.decision")}</th>
          <th scope="col">${ui.t("user.reason")}</th>
          <th scope="col">${ui.t("user.sourceIp")}</th>
        </tr></thead>
        <tbody>
          @for(UserPages.Ruling ruling : view.rulings().get().brokers())
            <tr>
              <th scope="row">@template.ui.broker(ui = ui, name = ruling.brokerName())</th>
              <td>@template.ui.badge(tone = ruling.allowed() ? "ok" : "bad", text = ui.t(ruling.allowed() ? "user.allow" : "user.deny"))</td>
              <td class="wrap">
                <div class="${ruling.rule().isEmpty() ? "" : "mono"}">${ruling.rule().isEmpty() ? ruling.reason() : ruling.rule()}</div>
                @for(String rule : ruling.overruled())
                  <div class="muted">${ui.t("user.overruled", rule)}</div>
                @endfor
                @for(String note : ruling.notes())
                  <div class="muted">${note}</div>
                @endfor
              </td>
              <td class="mono">${ruling.sourceIp()}</td>
            </tr>
          @endfor
        </tbody>
      </table>
    </section>
  @endif
`)
