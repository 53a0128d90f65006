@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.group.GroupPages
@param Ui ui
@param GroupPages.Name input
@param GroupPages.Members view
@template.group.frame(ui = ui, group = input.group(), tab = "members", content = @`
  <div id="members" data-live="5">
    @template.ui.problems(ui = ui, problems = view.problems())
    @if(view.members().isEmpty())
      <section class="card">@template.ui.empty(title = ui.absent(view.problems(), ui.t("group.members.none")))</section>
    @else
      @if(!view.variants().isEmpty())
        @template.group.variants(ui = ui, variants = view.variants())
      @endif
      <section class="card">
        <div class="card-head">
          <h2>${ui.t("group.members")} <span class="muted count">${view.members().size()}</span></h2>
          <div class="toolbar">
            @template.ui.badge(text = ui.t("group.type." + view.consumeType().orElseThrow().name()))
            @template.ui.badge(text = ui.t("group.model." + view.messageModel().orElseThrow().name()))
          </div>
        </div>
        <div class="table-wrap"><table>
          <thead><tr>
            <th scope="col">${ui.t("group.clientId")}</th>
            <th scope="col" class="num">${ui.t("group.lag")}</th>
            <th scope="col">${ui.t("topic.tab.queues")}</th>
            <th scope="col">${ui.t("group.address")}</th>
            <th scope="col">${ui.t("group.language")}</th>
            <th scope="col">${ui.t("group.version")}</th>
          </tr></thead>
          <tbody>
            @for(GroupPages.Member member : view.members())
              <tr>
                <th scope="row" class="mono">${member.clientId()}</th>
                <td class="num">${ui.number(member.lag())}</td>
                <td>@template.group.assignments(ui = ui, member = member)</td>
                <td class="mono">${member.address()}</td>
                <td>${member.language()}</td>
                <td>${member.version()}</td>
              </tr>
            @endfor
          </tbody>
        </table></div>
      </section>
      @if(view.variants().isEmpty())
        <section class="card">
          <div class="card-head"><h2>${ui.t("group.subscriptions")}</h2></div>
          <div class="table-wrap"><table>
            <thead><tr>
              <th scope="col">${ui.t("message.topic")}</th>
              <th scope="col">${ui.t("group.expression")}</th>
            </tr></thead>
            <tbody>
              @for(GroupPages.Subscription subscription : view.subscriptions())
                <tr>
                  <th scope="row"><a href="${Link.topic(subscription.topic()).url()}">${subscription.topic()}</a></th>
                  <td class="wrap">@template.ui.badge(text = subscription.type()) <code>${subscription.expression()}</code></td>
                </tr>
              @endfor
            </tbody>
          </table></div>
        </section>
      @endif
    @endif
  </div>
`)
