@import io.apogeemq.console.frame.Ui
@param Ui ui
@param String name
@param String key = ""
!{String path = name.equals("overview") ? "/" : "/" + name;}
!{boolean isHere = ui.here().path().equals(path) || ui.here().path().startsWith(path + "/");}
@if(ui.visitor().mayOpen(name))
<a href="${path}" data-key="${key}" aria-current="${isHere ? "page" : null}">@template.ui.icon(name = name)${ui.t("nav." + name)}</a>
@endif
