@import io.apogeemq.console.frame.Ui
@param Ui ui
@param String title
<head>
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <meta name="htmx-config" content='{"allowEval":false,"allowScriptTags":false,"includeIndicatorStyles":false,"attributesToSettle":[],"historyCacheSize":0,"refreshOnHistoryMiss":true,"timeout":60000}'>
  <title>${title} · ApogeeMQ</title>
  <link rel="icon" href="${ui.asset("logo.svg")}">
  <link rel="stylesheet" href="${ui.asset("uPlot.min.css")}">
  @for(String url : ui.assets(".css"))
    <link rel="stylesheet" href="${url}">
  @endfor
  <script defer src="${ui.asset("htmx.min.js")}"></script>
  <script defer src="${ui.asset("uPlot.iife.min.js")}"></script>
  @for(String url : ui.assets(".js"))
    <script type="module" src="${url}"></script>
  @endfor
</head>
