@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.user.Account
@import io.apogeemq.console.user.UserPages
@import java.util.List
@param Ui ui
@param UserPages.Query input
@param UserPages.Listing view
@template.layout(ui = ui, title = ui.t("nav.users"), actions = @`
  @template.ui.opener(ui = ui, dialog = "create", text = ui.t("user.create"))
`, content = @`
  @template.ui.filter(ui = ui, value = input.q(), label = ui.t("user.filter"))
  <div id="users" data-live="30">
    @template.ui.problems(ui = ui, problems = view.problems())
    <section class="card">
      @if(view.users().total() == 0)
        @template.ui.empty(title = ui.absent(view.problems(), ui.t(input.q().isEmpty() ? "user.none" : "frame.noMatch")))
      @else
        <div class="table-wrap">
          <table aria-label="${ui.t("nav.users")}">
            <thead>
            <tr>
              @template.ui.sortable(ui = ui, page = view.users(), column = "name", text = ui.t("user.name"))
              <th scope="col">${ui.t("user.state")}</th>
              <th scope="col">${ui.t("user.allowedOn")}</th>
              @template.ui.sortable(ui = ui, page = view.users(), column = "rules", text = ui.t("user.rules"), numeric = true)
              <th scope="col">${ui.t("user.source")}</th>
            </tr>
            </thead>
            <tbody>
            @for(UserPages.Row row : view.users().items())
              !{Account user = row.user();}
              !{List<String> allowed = user.rules().stream().filter(Account.Grant::allows).map(Account.Grant::resource).distinct().toList();}
              <tr>
                <th scope="row"><a href="${Link.to("users", user.name()).url()}">${user.name()}</a></th>
                <td>
                  @template.user.badges(ui = ui, user = user)
                  @if(row.differs())
                    @template.ui.badge(tone = "warn", text = ui.t("user.differs"))
                  @endif
                </td>
                <td class="mono wrap">${user.superUser() ? "*" : allowed.isEmpty() ? Ui.UNKNOWN : String.join(", ", allowed.subList(0, Math.min(3, allowed.size())))}${allowed.size() > 3 ? ", …" : ""}</td>
                <td class="num">${ui.number(user.rules().size())}</td>
                <td class="muted wrap">${user.source().isEmpty() ? ui.t("user.source.table") : user.source()}</td>
              </tr>
            @endfor
            </tbody>
          </table>
        </div>
        @template.ui.pager(ui = ui, page = view.users())
      @endif
    </section>
  </div>
  @template.ui.dialog(ui = ui, id = "create", title = ui.t("user.create"), action = "/users", submit = ui.t("topic.create.submit"), content = @`
    <label class="field"><span>${ui.t("topic.name")}</span>
      <input name="user" required maxlength="255" autocomplete="off">
      <small>${ui.t("user.name.hint")}</small>
    </label>
    @template.user.password(ui = ui)
    @template.user.type(ui = ui)
    @template.change.cluster(ui = ui, clusters = view.clusters())
    @template.change.partial(ui = ui, problems = view.problems())
  `)
`)
