@import io.apogeemq.console.frame.Language
@import io.apogeemq.console.frame.Ui
@param Ui ui
@for(Language other : Language.values())
  @if(other != ui.language())
    <a class="button quiet" id="language" lang="${other.locale().toLanguageTag()}" href="${ui.here().with("lang", other.code()).url()}">${other.ownName()}</a>
  @endif
@endfor
