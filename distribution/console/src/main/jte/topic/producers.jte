@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.topic.TopicPages
@param Ui ui
@param TopicPages.Query input
@param TopicPages.Producers view
@template.topic.frame(ui = ui, topic = input.topic(), tab = "producers", content = @`
  <p class="muted">${ui.t("topic.producers.hint")}</p>
  <div id="producers" data-live="5">
    @template.ui.problems(ui = ui, problems = view.problems())
    <section class="card">
      @if(view.producers().total() == 0)
        @template.ui.empty(title = ui.absent(view.problems(), ui.t("topic.noProducers")))
      @else
        <div class="table-wrap">
          <table aria-label="${ui.t("topic.tab.producers")}">
            <thead>
            <tr>
              @template.ui.sortable(ui = ui, page = view.producers(), column = "group", text = ui.t("topic.producerGroup"))
              @template.ui.sortable(ui = ui, page = view.producers(), column = "client", text = ui.t("topic.clientId"))
              <th scope="col">${ui.t("topic.address")}</th>
              <th scope="col">${ui.t("topic.client")}</th>
            </tr>
            </thead>
            <tbody>
            @for(TopicPages.Producer producer : view.producers().items())
              <tr>
                <th scope="row">${producer.group()}</th>
                <td class="mono wrap">${producer.clientId()}</td>
                <td class="mono">${producer.address()}</td>
                <td class="wrap">${producer.language()} <span class="muted">${producer.version()}</span></td>
              </tr>
            @endfor
            </tbody>
          </table>
        </div>
        @template.ui.pager(ui = ui, page = view.producers())
      @endif
    </section>
  </div>
`)
