@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.group.GroupListPage
@import io.apogeemq.console.group.GroupRow
@import java.util.Locale
@param Ui ui
@param GroupListPage.Query input
@param GroupListPage.Listing view
!{var page = view.groups();}
@template.layout(ui = ui, title = ui.t("nav.groups"), actions = @`
  @template.ui.opener(ui = ui, dialog = "create", text = ui.t("group.create"))
`, content = @`
  @template.group.create(ui = ui, view = view)
  @template.ui.filter(ui = ui, value = input.q(), label = ui.t("group.filter"), more = @`
    <select name="show" aria-label="${ui.t("group.state")}">
      @for(GroupListPage.Show show : GroupListPage.Show.values())
        <option value="${show.name().toLowerCase(Locale.ROOT)}" selected="${show == input.show()}">${ui.t("group.show." + show)}</option>
      @endfor
    </select>
  `)
  <div id="groups" data-live="5">
    @template.ui.problems(ui = ui, problems = view.problems())
    @if(page.items().stream().anyMatch(it -> it.members().isEmpty()))
      @template.ui.notice(content = @`${ui.t("group.offsetsOnly")}`)
    @endif
    <section class="card">
      @if(page.total() == 0 && !view.problems().isEmpty())
        @template.ui.unlisted(ui = ui)
      @elseif(page.total() == 0)
        @template.ui.empty(title = ui.t(input.q().isBlank() && input.show() == GroupListPage.Show.ALL ? (ui.visitor().isLimited() ? "group.noneOwn" : "group.none") : "group.noMatch"))
      @else
        <div class="table-wrap"><table aria-label="${ui.t("nav.groups")}">
          <thead><tr>
            @template.ui.sortable(ui = ui, page = page, column = "group", text = ui.t("group.name"))
            <th scope="col">${ui.t("group.state")}</th>
            @template.ui.sortable(ui = ui, page = page, column = "lag", text = ui.t("group.lag"), numeric = true)
            @template.ui.sortable(ui = ui, page = page, column = "age", text = ui.t("group.age"), numeric = true)
            @template.ui.sortable(ui = ui, page = page, column = "consumed", text = ui.t("group.rate"), numeric = true)
            @template.ui.sortable(ui = ui, page = page, column = "retries", text = ui.t("group.retries"), numeric = true)
            @template.ui.sortable(ui = ui, page = page, column = "openDeadLetters", text = ui.t("dlq.open"), numeric = true)
            @template.ui.sortable(ui = ui, page = page, column = "members", text = ui.t("group.members"), numeric = true)
          </tr></thead>
          <tbody>
            @for(GroupRow row : page.items())
              <tr>
                <th scope="row"><a href="${Link.group(row.group()).url()}">${row.group()}</a><span class="below">@template.group.topics(topics = row.topics())</span></th>
                <td class="state">@template.group.state(ui = ui, row = row)</td>
                <td class="num ${row.lag() > 0 ? "heavy" : "muted"}">${ui.number(row.lag()) + ui.orMore(view.problems())}</td>
                <td class="num">${row.lag() > 0 ? ui.duration(row.oldestAgeMillis()) : ""}</td>
                <td class="num">${ui.rate(row.consumedTps())}</td>
                <td class="num ${row.waitingRetries().orElse(0) > 0 ? "" : "muted"}">${ui.number(row.waitingRetries())}</td>
                <td class="num">
                  @if(row.openDeadLetters() > 0)
                    <a class="badge bad" href="${Link.to("dlq", row.group()).url()}">${ui.number(row.openDeadLetters()) + ui.orMore(view.problems())}</a>
                  @else
                    <span class="muted">0</span>
                  @endif
                </td>
                <td class="num">${ui.number(row.members())}</td>
              </tr>
            @endfor
          </tbody>
        </table></div>
        @template.ui.pager(ui = ui, page = page)
      @endif
    </section>
  </div>
`)
