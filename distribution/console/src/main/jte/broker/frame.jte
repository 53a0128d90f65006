@import gg.jte.Content
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param String name
@param Content content
!{Link home = Link.broker(name);}
!{String path = ui.here().path();}
@template.layout(ui = ui, title = name, parent = "brokers", content = @`
  <nav class="tabs" aria-label="${name}">
    @template.ui.tab(href = home.url(), text = ui.t("broker.members"), current = path.equals(home.path()))
    @if(ui.visitor().mayOpen("brokers"))
      @template.ui.tab(href = home.slash("status").url(), text = ui.t("broker.status"), current = path.equals(home.slash("status").path()))
      @template.ui.tab(href = home.slash("settings").url(), text = ui.t("broker.settings"), current = path.equals(home.slash("settings").path()))
    @endif
  </nav>
  ${content}
`)
