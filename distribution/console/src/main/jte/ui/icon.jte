@param String name
<%-- One of icons.jte. --%>
<svg class="icon" aria-hidden="true"><use href="#icon-${name}"></use></svg>