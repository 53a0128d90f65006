@import gg.jte.Content
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import java.util.List
@param Ui ui
@param String topic
@param String tab
@param Content content
<%-- What all pages of one topic have. A tab is named by the last segment of its path. --%>
!{Link home = Link.topic(topic);}
@template.layout(ui = ui, title = topic, parent = "topics", actions = @`
  @if(ui.policy().mayChange())
    <a class="button primary" href="${home.slash("send").url()}">${ui.t("topic.tab.send")}</a>
  @endif
`, content = @`
  <nav class="tabs" aria-label="${topic}">
    @template.ui.tab(href = home.url(), text = ui.t("topic.tab.queues"), current = tab.equals("queues"))
    @for(String name : List.of("charts", "messages", "tail", "lite", "consumers", "producers", "settings", "route"))
      @if(ui.visitor().mayOpen(name))
        @template.ui.tab(href = home.slash(name).url(), text = ui.t("topic.tab." + name), current = tab.equals(name))
      @endif
    @endfor
  </nav>
  ${content}
`)
