@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.message.BodyView
@import io.apogeemq.console.message.MessageView
@import java.util.Locale
@param Ui ui
@param MessageView view
<section class="card" id="body">
  @if(view.content().isPresent())
    !{MessageView.Content content = view.content().get();}
    <div class="card-head">
      <h2>${ui.t("message.body")} <span class="muted count">${ui.bytes(content.bodyBytes())}</span></h2>
      <div class="toolbar">
        <nav class="segments" aria-label="${ui.t("message.format")}">
          @for(BodyView.Format format : BodyView.Format.values())
            @template.ui.tab(href = ui.here().with("format", format.name().toLowerCase(Locale.ROOT)).url(), text = ui.t("message.format." + format), current = format == content.body().format())
          @endfor
        </nav>
        <a class="button small" href="${Link.to("messages", view.message().offsetMsgId(), "body").api()}">@template.ui.icon(name = "download")${ui.t("message.download")}</a>
      </div>
    </div>
    <div class="card-body">
      @if(!content.problem().isEmpty())
        @template.ui.notice(tone = "warn", content = @`${ui.t("message.stillCompressed", content.problem())}`)
      @endif
      @if(content.body().cut())
        @template.ui.notice(content = @`${ui.t("message.cut")}`)
      @endif
      <%-- A parser drops the first line break, so that of the body stays. --%>
      <pre class="body" tabindex="0" role="region" aria-label="${ui.t("message.body")}">${"\n" + content.body().text()}</pre>
    </div>
  @else
    <div class="card-head"><h2>${ui.t("message.body")}</h2></div>
    <p class="muted">${ui.t("frame.public")}</p>
  @endif
</section>
