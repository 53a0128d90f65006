{{- include "apogeemq.refuseOtherChart" (list . .Release.Name "apogeemq-nodes") }}
{{- include "apogeemq.checkTlsSecrets" . }}
{{- if include "apogeemq.external" . }}{{ include "apogeemq.requirePasswords" . }}{{ end }}
{{- if and (.Values.tls).caSecret (not (.Values.tls).secret) }}{{ fail "tls.caSecret alone leaves TLS off: set tls.secret too" }}{{ end }}
