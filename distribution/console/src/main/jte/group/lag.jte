@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.group.GroupPages
@import io.apogeemq.console.group.GroupRow
@param Ui ui
@param GroupPages.Progress view
!{GroupRow row = view.group();}
!{Link home = Link.group(row.group());}
!{var page = view.queues();}
<%-- The checks call a lag a problem only when it has lasted, and so does this page. --%>
!{boolean isLosing = view.fallingBehind() && !row.symptoms().isEmpty();}
!{boolean hasOwners = page.items().stream().anyMatch(it -> it.member().isPresent());}
!{long largest = Math.max(1, page.items().stream().mapToLong(GroupPages.Queue::lag).max().orElse(0));}
@template.group.frame(ui = ui, group = row.group(), tab = "lag", badges = @`
  <span id="state" data-live="3">@template.group.state(ui = ui, row = row)
    @if(view.leases().isPresent())
      <span class="badge info" title="${ui.t("group.pop.hint")}">POP</span>
    @endif
  </span>
`, actions = @`
  @template.group.pause(ui = ui, view = view)
`, content = @`
  <div id="figures" data-live="3" data-symptoms="${row.symptoms().toString()}">
    @template.ui.problems(ui = ui, problems = view.problems())
    <div class="stats">
      @template.ui.stat(label = ui.t("group.lag"), value = ui.number(row.lag()) + ui.orMore(view.problems()), note = row.lag() == 0 ? "" : view.fallingBehind() ? ui.t(isLosing ? "group.notCatchingUp" : "group.notShrinking") : view.catchUpMillis().orElse(-1) == 0 ? ui.t("group.keepingUp") : view.catchUpMillis().isPresent() ? ui.t("group.catchUp", ui.duration(view.catchUpMillis())) : "", tone = isLosing ? "warn" : "")
      @template.ui.stat(label = ui.t("group.age"), value = row.lag() > 0 ? ui.duration(row.oldestAgeMillis()) : Ui.UNKNOWN)
      @template.ui.stat(label = ui.t("group.rate"), value = ui.rate(row.consumedTps()), note = ui.t("group.rate.window"), href = home.slash("charts").url())
      @template.ui.stat(label = ui.t("group.members"), value = ui.number(row.members()), href = home.slash("members").url())
      @if(view.leases().isPresent())
        @template.ui.stat(label = ui.t("group.leases"), value = ui.number(view.leases()) + ui.orMore(view.problems()), note = ui.t("group.leases.note"))
      @endif
      @template.ui.stat(label = ui.t("group.retries"), value = ui.number(row.waitingRetries()))
      @template.ui.stat(label = ui.t("dlq.open"), value = ui.number(row.openDeadLetters()) + ui.orMore(view.problems()), href = Link.to("dlq", row.group()).url(), tone = row.openDeadLetters() > 0 ? "bad" : "")
    </div>
  </div>
  <section class="card">
    <div class="card-head">
      <h2>${ui.t("group.explanation")}</h2>
      <button class="button small" id="explain" type="button" hx-get="${home.slash("explanation").url()}" hx-trigger="load, click" hx-target="#explanation" hx-disabled-elt="this">${ui.t("group.explanation.again")}</button>
    </div>
    <div id="explanation" aria-live="polite"><p class="unchecked">${ui.t("group.explanation.running")}</p></div>
  </section>
  @if(!view.priorities().isEmpty())
    <section class="card" id="priorities" data-live="3">
      <div class="card-head"><h2>${ui.t("group.priorities")}</h2></div>
      <div class="table-wrap"><table aria-label="${ui.t("group.priorities")}">
        <thead><tr>
          <th scope="col">${ui.t("message.topic")}</th>
          <th scope="col" class="num">${ui.t("group.priority")}</th>
          <th scope="col" class="num">${ui.t("group.lag")}</th>
          <th scope="col" class="num">${ui.t("group.age")}</th>
          <th scope="col" class="num">${ui.t("group.inFlight")}</th>
        </tr></thead>
        <tbody>
          @for(var level : view.priorities())
            !{long lag = level.ready() + level.inFlight();}
            <tr>
              <th scope="row"><a href="${Link.topic(level.topic()).url()}">${level.topic()}</a></th>
              <td class="num">${level.priority()}</td>
              <td class="num">${ui.number(lag)}</td>
              <td class="num">${lag > 0 ? ui.duration(level.oldestAgeMillis()) : ""}</td>
              <td class="num">${ui.number(level.inFlight())}</td>
            </tr>
          @endfor
        </tbody>
      </table></div>
    </section>
  @endif
  <section class="card" id="queues" data-live="3">
    @if(page.total() == 0)
      @template.ui.empty(title = ui.absent(view.problems(), ui.t("group.noOffsets")))
    @else
      @if(row.state() == GroupRow.State.BROADCASTING)
        <p class="muted">${ui.t("group.broadcasting")}</p>
      @endif
      <div class="table-wrap"><table aria-label="${ui.t("topic.tab.queues")}">
        <thead><tr>
          @template.ui.sortable(ui = ui, page = page, column = "queue", text = ui.t("message.topic"))
          <th scope="col">${ui.t("message.queue")}</th>
          @if(hasOwners)<th scope="col">${ui.t("group.member")}</th>@endif
          @template.ui.sortable(ui = ui, page = page, column = "lag", text = ui.t("group.lag"), numeric = true)
          @template.ui.sortable(ui = ui, page = page, column = "age", text = ui.t("group.age"), numeric = true)
          <th scope="col" class="num">${ui.t("group.brokerOffset")}</th>
          <th scope="col" class="num">${ui.t("group.consumerOffset")}</th>
          <th scope="col" class="num">${ui.t(page.items().stream().allMatch(GroupPages.Queue::popping) ? "group.leases" : "group.inFlight")}</th>
          <td></td>
        </tr></thead>
        <tbody>
          @for(GroupPages.Queue queue : page.items())
            <tr>
              <th scope="row">
                <a href="${Link.topic(queue.topic()).url()}">${queue.topic()}</a>
                @if(queue.popping())@template.ui.badge(tone = "info", text = "POP")@endif
                @if(queue.paused())@template.ui.badge(tone = "warn", text = ui.t("group.state.PAUSED"))@endif
              </th>
              <td class="name"><a href="${Link.queue(queue.topic(), queue.brokerName(), queue.queueId()).with("offset", queue.consumerOffset()).url()}">${queue.brokerName()} / ${queue.queueId()}</a></td>
              @if(hasOwners)<td class="mono muted wrap">${queue.member().orElse(Ui.UNKNOWN)}</td>@endif
              <td class="num"><span class="gauge">${ui.number(queue.lag())}<progress value="${queue.lag()}" max="${largest}" aria-hidden="true"></progress></span></td>
              <td class="num">${queue.lag() > 0 ? ui.duration(queue.oldestAgeMillis()) : ""}</td>
              <td class="num">${ui.number(queue.brokerOffset())}</td>
              <td class="num">${ui.number(queue.consumerOffset())}</td>
              <td class="num">${ui.number(queue.inFlight())}</td>
              <td class="num">
                <%-- Younger messages are simply on their way. --%>
                @if(queue.lag() > 0 && queue.oldestAgeMillis().orElse(0) >= 5000 && row.state() != GroupRow.State.BROADCASTING)
                  @template.group.skipLink(ui = ui, group = row.group(), topic = queue.topic(), brokerName = queue.brokerName(), queueId = queue.queueId())
                @endif
              </td>
            </tr>
          @endfor
        </tbody>
      </table></div>
      @template.ui.pager(ui = ui, page = page)
    @endif
  </section>
`)
