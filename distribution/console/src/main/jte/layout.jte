@import gg.jte.Content
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param String title
@param String parent = ""
@param Content badges = null
@param Content actions = null
@param Content content
<%-- Every page. The parent is the first segment of the list that it belongs to, such as "topics". --%>
<!DOCTYPE html>
<html lang="${ui.locale().toLanguageTag()}" data-theme="${ui.theme()}">
@template.ui.head(ui = ui, title = title)
<body data-offline="${ui.t("frame.offline")}" data-copied="${ui.t("frame.copied")}">
@template.ui.icons()
<a class="skip" href="#main">${ui.t("frame.skip")}</a>
<aside class="sidebar">
  <a class="brand" href="/"><img src="${ui.asset("logo.svg")}" alt="" width="28" height="28">ApogeeMQ</a>
  <nav aria-label="${ui.t("nav")}">
    @template.ui.navItem(ui = ui, name = "overview", key = "o")
    @template.ui.navItem(ui = ui, name = "topics", key = "t")
    @template.ui.navItem(ui = ui, name = "messages", key = "m")
    @template.ui.navItem(ui = ui, name = "groups", key = "c")
    @template.ui.navItem(ui = ui, name = "dlq", key = "d")
    @template.ui.navItem(ui = ui, name = "brokers", key = "b")
    @template.ui.navItem(ui = ui, name = "servers")
    @if(ui.visitor().maySignIn())
      @template.ui.navItem(ui = ui, name = "users")
    @endif
    <span class="nav-heading">${ui.t("nav.pending")}</span>
    @template.ui.navItem(ui = ui, name = "timers")
    @template.ui.navItem(ui = ui, name = "transactions")
    @template.ui.navItem(ui = ui, name = "copy-jobs")
  </nav>
  <dl class="about">
    <dt>NameServer</dt><dd class="mono">${ui.nameServers().replace(';', ' ')}</dd>
    <dt>${ui.t("frame.zone")}</dt><dd>${ui.zone().getId()}</dd>
    <dt>API</dt><dd><a href="/api/v1/openapi.json">openapi.json</a></dd>
  </dl>
</aside>
<div class="page">
  <header class="topbar">
    <form class="search" role="search" action="/search">
      @template.ui.icon(name = "search")
      <input id="search" type="search" name="q" maxlength="255" autocomplete="off" placeholder="${ui.t("frame.search")}" aria-label="${ui.t("frame.search")}">
      <kbd aria-hidden="true">/</kbd>
    </form>
    @if(!ui.policy().mayChange())
      <span class="badge info" id="read-only" title="${ui.t(ui.policy().showsContent() ? "frame.readOnly" : "frame.public")}">@template.ui.icon(name = "lock")${ui.t("frame.readOnly")}</span>
    @endif
    @template.ui.languages(ui = ui)
    <button class="button quiet" id="theme" type="button" title="${ui.t("frame.theme")}" aria-label="${ui.t("frame.theme")}">@template.ui.icon(name = "theme")</button>
    <button class="button quiet" type="button" data-open="keys" title="${ui.t("frame.keys")}" aria-label="${ui.t("frame.keys")}">@template.ui.icon(name = "keyboard")</button>
    @if(ui.visitor().isSignedIn())
      <form class="account" method="post" action="/sign-out">
        @template.ui.icon(name = "users")<a id="user" href="${Link.to("users", ui.visitor().name()).url()}">${ui.visitor().name()}</a>
        <button class="button small" id="sign-out" type="submit">${ui.t("frame.signOut")}</button>
      </form>
    @elseif(ui.visitor().maySignIn())
      <a class="button small" href="${Link.to("sign-in").with("next", ui.here().url()).url()}">${ui.t("frame.signIn")}</a>
    @endif
  </header>
  <main id="main" tabindex="-1">
    <div id="stale" class="notice warn" role="status" hidden>@template.ui.icon(name = "warn")<div>${ui.t("frame.stale")} <span></span></div></div>
    <div class="page-head">
      <div>
        @if(!parent.isEmpty() && ui.visitor().mayOpen(parent))
          <a class="parent" href="${Link.to(parent).url()}">${ui.t("nav." + parent)}</a>
        @endif
        <div class="title"><h1>${title}</h1>${badges}</div>
      </div>
      @if(actions != null)
        <div class="actions">${actions}</div>
      @endif
    </div>
    ${content}
  </main>
</div>
<p id="toast" class="toast" role="status">${ui.done().orElse("")}</p>
<dialog id="keys" aria-labelledby="keys-title">
  <form method="dialog">
    <h2 id="keys-title">${ui.t("frame.keys")}</h2>
    <dl class="facts">
      <dt><kbd>/</kbd></dt><dd>${ui.t("frame.search")}</dd>
      <dt><kbd>j</kbd> <kbd>k</kbd></dt><dd>${ui.t("frame.keys.rows")}</dd>
      <dt><kbd>g</kbd> <kbd>o</kbd></dt><dd>${ui.t("nav.overview")}</dd>
      <dt><kbd>g</kbd> <kbd>t</kbd></dt><dd>${ui.t("nav.topics")}</dd>
      <dt><kbd>g</kbd> <kbd>m</kbd></dt><dd>${ui.t("nav.messages")}</dd>
      <dt><kbd>g</kbd> <kbd>c</kbd></dt><dd>${ui.t("nav.groups")}</dd>
      <dt><kbd>g</kbd> <kbd>d</kbd></dt><dd>${ui.t("nav.dlq")}</dd>
      @if(ui.visitor().mayOpen("brokers"))
        <dt><kbd>g</kbd> <kbd>b</kbd></dt><dd>${ui.t("nav.brokers")}</dd>
      @endif
      <dt><kbd>?</kbd></dt><dd>${ui.t("frame.keys")}</dd>
    </dl>
    <div class="actions"><button class="button">${ui.t("frame.close")}</button></div>
  </form>
</dialog>
</body>
</html>
