@param String href
@param String text
@param boolean current
<%-- Goes into <nav class="tabs">. --%>
<a href="${href}" aria-current="${current ? "page" : null}">${text}</a>
