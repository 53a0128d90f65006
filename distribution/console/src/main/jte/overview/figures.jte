@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.overview.OverviewPage
@import java.util.List
@param Ui ui
@param OverviewPage.Query input
@param OverviewPage.Overview view
@template.layout(ui = ui, title = ui.t("nav.overview"), actions = @`
  @template.overview.ranges(ui = ui, current = input.minutes())
`, content = @`
  @template.overview.verdict(ui = ui, view = view)
  <div id="figures" data-live="5" data-history="${view.history().json()}">
    @template.ui.problems(ui = ui, problems = view.problems())
    <div class="stats">
      @template.ui.stat(label = ui.t("frame.in"), value = ui.rate(view.inTps()), href = "/topics?sort=-in", note = ui.t("group.rate.window") + " · " + ui.t("overview.topics", view.topics()))
      @template.ui.stat(label = ui.t(view.consumedTps().isPresent() ? "group.rate" : "frame.out"), value = ui.rate(view.consumedTps().orElse(view.outTps())), href = "/groups", note = ui.t("group.rate.window") + " · " + ui.t("overview.groups", view.groups()))
      @template.ui.stat(label = ui.t("overview.lag"), value = ui.number(view.lag()) + ui.orMore(view.problems()), href = "/groups", note = ui.t("overview.lag.note"))
      @template.ui.stat(label = ui.t("dlq.open"), value = ui.number(view.openDeadLetters()) + ui.orMore(view.problems()), href = "/dlq", note = ui.t("overview.deadLetters.note"), tone = view.openDeadLetters() > 0 ? "warn" : "")
      @template.ui.stat(label = ui.t("overview.brokers"), value = (view.brokers() - view.brokersDown().size()) + " / " + view.brokers(), href = ui.visitor().mayOpen("brokers") ? "/brokers" : "", tone = view.brokersDown().isEmpty() ? "" : "bad", note = view.diskRatio().isPresent() ? ui.t("overview.disk", ui.percent(view.diskRatio().getAsDouble())) : "")
    </div>
    @if(!view.nodes().isEmpty() && ui.visitor().mayOpen("brokers"))
      @template.overview.nodes(ui = ui, nodes = view.nodes(), change = view.nodeChange().orElse(null), zones = view.zones().orElse(null))
    @endif
  </div>
  <div class="grid-2">
    @template.overview.chart(ui = ui, id = "traffic", title = ui.t("overview.traffic"), series = "inTps consumedTps outTps", labels = List.of(ui.t("frame.in"), ui.t("group.rate"), ui.t("frame.out")), rows = view.history().samples().stream().map(it -> List.of(ui.time(it.millis()), ui.rate(it.inTps()), ui.rate(it.consumedTps()), ui.rate(it.outTps()))).toList())
    @template.overview.chart(ui = ui, id = "backlog", title = ui.t("overview.backlog"), series = "lag openDeadLetters", labels = List.of(ui.t("overview.lag"), ui.t("dlq.open")), rows = view.history().samples().stream().map(it -> List.of(ui.time(it.millis()), ui.number(it.lag()), ui.number(it.openDeadLetters()))).toList())
  </div>
  <div class="grid-2" id="tops" data-live="5">
    <section class="card table-wrap">
      <table aria-label="${ui.t("overview.busiest")}">
        <thead>
        <tr>
          <th scope="col"><h2>${ui.t(view.busiestTopics().stream().allMatch(it -> it.inTps().isPresent()) ? "overview.busiest" : "nav.topics")}</h2></th>
          <th scope="col" class="num">${ui.t("topic.messages")}</th>
          <th scope="col" class="num">${ui.t("frame.in")}</th>
        </tr>
        </thead>
        <tbody>
        @for(var topic : view.busiestTopics())
          <tr>
            <th scope="row"><a href="${Link.topic(topic.name()).url()}">${topic.name()}</a></th>
            <td class="num">${ui.number(topic.messages()) + ui.orMore(view.problems())}</td>
            <td class="num">${topic.inTps().isPresent() ? ui.rate(topic.inTps().getAsDouble()) : Ui.UNKNOWN}</td>
          </tr>
        @else
          <tr><td colspan="3" class="muted"><a href="/topics">${ui.absent(view.problems(), ui.t(ui.visitor().isLimited() ? "topic.noneOwn" : "topic.none"))}</a></td></tr>
        @endfor
        </tbody>
      </table>
    </section>
    <section class="card table-wrap">
      <table aria-label="${ui.t("overview.behind")}">
        <thead>
        <tr>
          <th scope="col"><h2>${ui.t("overview.behind")}</h2></th>
          <th scope="col" class="num">${ui.t("overview.lag")}</th>
          <th scope="col" class="num">${ui.t("topic.oldest")}</th>
        </tr>
        </thead>
        <tbody>
        @for(var group : view.groupsBehind())
          <tr>
            <th scope="row"><a href="${Link.group(group.group()).url()}">${group.group()}</a></th>
            <td class="num">${ui.number(group.lag()) + ui.orMore(view.problems())}</td>
            <td class="num">${ui.duration(group.oldestAgeMillis())}</td>
          </tr>
        @else
          <tr><td colspan="3" class="muted">${ui.absent(view.problems(), ui.t("overview.noneBehind"))}</td></tr>
        @endfor
        </tbody>
      </table>
    </section>
  </div>
`)
