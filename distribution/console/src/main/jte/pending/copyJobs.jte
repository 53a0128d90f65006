@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.pending.CopyJobPages
@param Ui ui
@param CopyJobPages.Listing view
@template.layout(ui = ui, title = ui.t("nav.copy-jobs"), content = @`
  <div id="jobs" data-live="3">
    @template.ui.problems(ui = ui, problems = view.problems())
    <section class="card">
      @if(view.jobs().isEmpty())
        @template.ui.empty(title = ui.absent(view.problems(), ui.t("pending.jobs.none")), content = @`<p>${ui.t("pending.jobs.about")}</p>`)
      @else
        <div class="table-wrap"><table aria-label="${ui.t("nav.copy-jobs")}">
          <thead><tr>
            <th scope="col">${ui.t("pending.job")}</th>
            <th scope="col">${ui.t("pending.source")}</th>
            <th scope="col">${ui.t("pending.target")}</th>
            <th scope="col">${ui.t("group.state")}</th>
            <th scope="col" class="col-progress">${ui.t("pending.progress")}</th>
            <th scope="col"><span class="visually-hidden">${ui.t("pending.action")}</span></th>
          </tr></thead>
          <tbody>
            @for(CopyJobPages.Job job : view.jobs())
              !{String tone = switch (job.state()) { case RUNNING -> "info"; case COMPLETE -> "ok"; case STOPPED -> "warn"; case HALTED -> "bad"; };}
              <tr>
                <th scope="row"><span class="mono">${job.name()}</span><div class="muted light">@template.ui.time(ui = ui, millis = job.beganMillis(), relative = true)</div></th>
                <td class="wrap">${job.sourceTopic()}<div class="muted">${job.sourceBroker()}</div></td>
                <td class="wrap">${job.targetTopic()}<div class="muted">${job.brokerName()}</div></td>
                <td>@template.ui.badge(tone = tone, text = ui.t("pending.state." + job.state()))</td>
                <td class="${tone}">
                  ${ui.t("pending.copied", job.copied())}
                  @if(job.remaining() > 0)
                    <span class="muted">· ${ui.t("dlq.remaining", job.remaining())}</span>
                    <progress value="${job.copied()}" max="${job.copied() + job.remaining()}" aria-label="${ui.t("pending.progress")}"></progress>
                  @endif
                  <div class="muted wrap">${job.problem()}</div>
                </td>
                <td class="num">
                  @if(!job.state().hasEnded())
                    @template.pending.act(ui = ui, action = Link.to("copy-jobs", "stop").with("brokerName", job.brokerName()).with("name", job.name()), text = ui.t("dlq.stop"), question = ui.t("pending.stop.question", job.name()))
                  @endif
                </td>
              </tr>
            @endfor
          </tbody>
        </table></div>
      @endif
    </section>
    @if(!view.holds().isEmpty())
      <section class="card">
        <div class="card-head"><h2>${ui.t("pending.holds")}</h2></div>
        <div class="table-wrap"><table>
          <thead><tr>
            <th scope="col">${ui.t("pending.job")}</th>
            <th scope="col">${ui.t("pending.source")}</th>
            <th scope="col">${ui.t("pending.target")}</th>
            <th scope="col"><span class="visually-hidden">${ui.t("pending.action")}</span></th>
          </tr></thead>
          <tbody>
            @for(CopyJobPages.Hold hold : view.holds())
              <tr>
                <th scope="row" class="mono">${hold.job()}</th>
                <td class="wrap">${hold.topic()}<div class="muted">${hold.brokerName()}</div></td>
                <td>${hold.targetBroker()}</td>
                <td class="num">@template.pending.act(ui = ui, action = Link.to("copy-jobs", "release").with("brokerName", hold.brokerName()).with("name", hold.job()), text = ui.t("pending.release"), question = ui.t("pending.release.question", hold.job()))</td>
              </tr>
            @endfor
          </tbody>
        </table></div>
      </section>
    @endif
  </div>
`)
