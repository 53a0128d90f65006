@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.message.LiteTopicPages
@param Ui ui
@param LiteTopicPages.Search input
@param LiteTopicPages.Listing view
!{Link home = Link.topic(input.topic()).slash("lite");}
@template.topic.frame(ui = ui, topic = input.topic(), tab = "lite", content = @`
  <form class="toolbar" role="search" action="${home.url()}" data-tidy>
    <input type="search" name="q" value="${input.q()}" maxlength="64" autocomplete="off" placeholder="${ui.t("lite.search")}" aria-label="${ui.t("lite.search")}">
    <button class="button" type="submit">${ui.t("message.search")}</button>
  </form>
  <div id="lite" data-live="5">
    @template.ui.problems(ui = ui, problems = view.problems())
    <section class="card">
      <div class="card-head"><h2>${ui.t("topic.tab.lite")}</h2><span class="muted">${ui.t("lite.total", ui.number(view.total()))}</span></div>
      @if(view.items().isEmpty())
        @template.ui.empty(title = ui.absent(view.problems(), ui.t(view.total() == 0 ? "lite.none" : "lite.noMatch")))
      @else
        <div class="table-wrap"><table aria-label="${ui.t("topic.tab.lite")}">
          <thead><tr>
            <th scope="col">${ui.t("lite.name")}</th>
            <th scope="col">${ui.t("lite.broker")}</th>
            <th scope="col" class="num">${ui.t("topic.messages")}</th>
            <th scope="col" class="num">${ui.t("lite.largestLag")}</th>
            <th scope="col" class="num">${ui.t("lite.subscribers")}</th>
            <th scope="col" class="num">${ui.t("topic.lastWrite")}</th>
          </tr></thead>
          <tbody>
            @for(var item : view.items())
              <tr>
                <th scope="row"><a href="${home.slash(item.name()).url()}">${item.name()}</a></th>
                <td class="muted">${item.brokerName()}</td>
                <td class="num">${ui.number(item.maxOffset() - item.minOffset())}</td>
                <td class="num">${ui.number(item.groups().stream().mapToLong(it -> it.lag()).max().orElse(0))}</td>
                <td class="num">${ui.number(item.groups().stream().mapToLong(it -> it.clientIds().size()).sum())}</td>
                <td class="num">@template.ui.time(ui = ui, millis = item.lastWriteMillis(), relative = true)</td>
              </tr>
            @endfor
          </tbody>
        </table></div>
      @endif
      @if(view.next().isPresent() || !input.after().isEmpty())
        <nav class="pager" aria-label="${ui.t("pager")}">
          <span></span>
          @if(!input.after().isEmpty())
            <a class="button small" href="${ui.here().with("after", "").url()}">${ui.t("pending.first")}</a>
          @endif
          @if(view.next().isPresent())
            <a class="button small" rel="next" href="${ui.here().with("after", view.next().get()).url()}">${ui.t("pager.next")}</a>
          @endif
        </nav>
      @endif
    </section>
  </div>
`)
