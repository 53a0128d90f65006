{{/* The host name of a NameServer, from (list ROOT INDEX). */}}
{{- define "apogeemq.namesrvHost" -}}
{{- $release := (index . 0).Release -}}
{{ $release.Name }}-namesrv-{{ index . 1 }}.{{ $release.Name }}-namesrv.{{ $release.Namespace }}.svc
{{- end }}

{{/* All three with a port, from (list ROOT PORT). */}}
{{- define "apogeemq.addresses" -}}
{{- range $i := until 3 }}{{ if $i }};{{ end }}{{ include "apogeemq.namesrvHost" (list (index $ 0) $i) }}:{{ index $ 1 }}{{ end }}
{{- end }}

{{/* The same for Raft, where each has an id. */}}
{{- define "apogeemq.peers" -}}
{{- range $i := until 3 }}{{ if $i }};{{ end }}n{{ $i }}-{{ include "apogeemq.namesrvHost" (list $ $i) }}:9878{{ end }}
{{- end }}
