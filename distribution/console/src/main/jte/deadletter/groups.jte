@import io.apogeemq.console.deadletter.DeadLetterGroupsPage
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param DeadLetterGroupsPage.Query input
@param DeadLetterGroupsPage.Listing view
!{var page = view.groups();}
@template.layout(ui = ui, title = ui.t("nav.dlq"), content = @`
  <form class="card query" role="search" action="/dlq">
    <label class="field line"><span>${ui.t("dlq.find")}</span>
      <input class="mono" name="id" value="${input.id()}" required maxlength="255" autocomplete="off" spellcheck="false" placeholder="${ui.t("message.anyId")}">
    </label>
    @template.message.submit(ui = ui, isFiltered = view.matches().isPresent())
  </form>
  @if(view.matches().isPresent())
    @template.message.matches(ui = ui, matches = view.matches().get(), none = ui.absent(view.matches().get().problems(), ui.t("dlq.notFound", input.id())))
    !{String sharedId = view.matches().get().messages().stream().map(it -> it.msgId()).findFirst().orElse(input.id());}
    <p><a href="${Link.to("messages").with("id", sharedId).url()}">${ui.t("dlq.allCopies")}</a></p>
  @else
    @template.ui.filter(ui = ui, value = input.q(), label = ui.t("dlq.filter"))
    <div id="groups" data-live="5">
      @template.ui.problems(ui = ui, problems = view.problems())
      <section class="card">
        @if(page.total() == 0 && !view.problems().isEmpty())
          @template.ui.unlisted(ui = ui)
        @elseif(page.total() == 0)
          @template.ui.empty(title = ui.t(input.q().isBlank() ? "dlq.none" : "group.noMatch"), content = @`<p>${ui.t("dlq.about")}</p>`)
        @else
          <div class="table-wrap"><table aria-label="${ui.t("nav.dlq")}">
            <thead><tr>
              @template.ui.sortable(ui = ui, page = page, column = "group", text = ui.t("group.name"))
              @template.ui.sortable(ui = ui, page = page, column = "open", text = ui.t("dlq.state.OPEN"), numeric = true)
              @template.ui.sortable(ui = ui, page = page, column = "count", text = ui.t("dlq.stored"), numeric = true)
              @template.ui.sortable(ui = ui, page = page, column = "oldest", text = ui.t("dlq.oldest"), numeric = true)
              @template.ui.sortable(ui = ui, page = page, column = "newest", text = ui.t("dlq.newest"), numeric = true)
              <th scope="col">${ui.t("nav.topics")}</th>
            </tr></thead>
            <tbody>
              @for(DeadLetterGroupsPage.Group row : page.items())
                <tr>
                  <th scope="row"><a href="${Link.to("dlq", row.group()).url()}">${row.group()}</a></th>
                  <td class="num">@template.ui.badge(tone = row.openDeadLetters() > 0 ? "bad" : "plain", text = ui.number(row.openDeadLetters()) + ui.orMore(view.problems()))</td>
                  <td class="num">${ui.number(row.deadLetters()) + ui.orMore(view.problems())}</td>
                  <td class="num">@template.ui.time(ui = ui, millis = row.oldestMillis(), relative = true)</td>
                  <td class="num">@template.ui.time(ui = ui, millis = row.newestMillis(), relative = true)</td>
                  <td class="wrap">@template.group.topics(topics = row.topics())</td>
                </tr>
              @endfor
            </tbody>
          </table></div>
          @template.ui.pager(ui = ui, page = page)
        @endif
      </section>
    </div>
  @endif
`)
