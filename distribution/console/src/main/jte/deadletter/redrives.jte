@import io.apogeemq.common.group.GroupName
@import io.apogeemq.console.deadletter.Redrive
@import io.apogeemq.console.deadletter.RedrivePages
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import java.util.List
@param Ui ui
@param String group
@param RedrivePages.Redrives view
!{List<Redrive> shown = view.shown();}
<section class="card">
  <div class="card-head">
    <h2>${ui.t("dlq.redrives")}</h2>
    @if(view.isRunning() && ui.policy().mayChange())
      <button class="button small danger" id="stop" type="button" hx-post="${Link.to("dlq", group, "redrives", "stop").url()}" hx-swap="none">${ui.t("dlq.stop")}</button>
    @endif
  </div>
  <div class="table-wrap"><table>
    <thead><tr>
      <th scope="col">${ui.t("dlq.began")}</th>
      <th scope="col">${ui.t("pending.broker")}</th>
      <th scope="col">${ui.t("dlq.target")}</th>
      <th scope="col">${ui.t("group.state")}</th>
      <th scope="col" class="col-progress">${ui.t("pending.progress")}</th>
    </tr></thead>
    <tbody>
      @for(Redrive redrive : shown)
        !{String tone = view.hasLeftSome(redrive) ? "bad" : switch (redrive.state()) { case RUNNING -> "info"; case COMPLETE -> "ok"; case STOPPED -> "warn"; };}
        !{long done = redrive.sent() + redrive.skipped();}
        <tr>
          <th scope="row">@template.ui.time(ui = ui, millis = redrive.beganMillis())</th>
          <td>${redrive.status().order().fetches() ? redrive.source() + " → " : ""}${redrive.brokerName()}</td>
          <td class="wrap">${redrive.target().isEmpty() ? ui.t("dlq.toOrigin") : redrive.target().equals(GroupName.retryTopic(group)) ? ui.t("dlq.toGroup") : redrive.target()}</td>
          <td>@template.ui.badge(tone = tone, text = ui.t("pending.state." + redrive.state()))</td>
          <td class="${tone}">
            ${ui.t(redrive.dryRun() ? "dlq.counted" : "dlq.sent", redrive.sent())}
            @if(redrive.remaining() > 0)
              <span class="muted">· ${ui.t("dlq.remaining", redrive.remaining())}</span>
              <progress value="${done}" max="${done + redrive.remaining()}" aria-label="${ui.t("pending.progress")}"></progress>
            @endif
            @if(redrive.skipped() > 0)
              <span>· ${ui.t(tone.equals("bad") ? "dlq.skipped" : "dlq.fetched", redrive.skipped())}</span>
            @endif
            <div class="muted wrap">${redrive.skipped() == 0 || tone.equals("bad") ? redrive.problem() : ""}</div>
          </td>
        </tr>
      @endfor
    </tbody>
  </table></div>
</section>
