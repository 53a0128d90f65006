{{/* The labels of a component, from (list ROOT NAME). Selectors use them, so they can never change. */}}
{{- define "apogeemq.labels" -}}
{{ dict "app.kubernetes.io/name" "apogeemq" "app.kubernetes.io/instance" (index . 0).Release.Name "app.kubernetes.io/component" (index . 1) | toYaml }}
{{- end }}

{{/* .Values.tls as YAML, checked; empty if it is off. */}}
{{- define "apogeemq.tls" -}}
{{- with mergeOverwrite (dict "mode" "enforcing" "connect" true) (.Values.tls | default dict) -}}
{{- if .secret -}}
{{- if not (has .mode (list "enforcing" "permissive")) }}{{ fail (printf "tls.mode is '%v': use enforcing or permissive" .mode) }}{{ end -}}
{{- if and (eq .mode "enforcing") (not .connect) }}{{ fail "servers that enforce TLS would refuse each other: set tls.connect=true or tls.mode=permissive" }}{{ end -}}
{{ toYaml . }}
{{- end -}}
{{- end -}}
{{- end }}

{{/*
The next four templates give what all pods have. They take a dict:
  root         the chart's context
  name         of the component
  values       its part of .Values
  annotations  of the chart, if any; values.podAnnotations wins over them
*/}}
{{- define "apogeemq.podMetadata" -}}
labels:
  {{- range $key, $value := merge (include "apogeemq.labels" (list .root .name) | fromYaml) (.values.podLabels | default dict) }}
  {{ $key }}: {{ quote $value }}
  {{- end }}
annotations:
  {{- range $key, $value := mergeOverwrite (dict) (.annotations | default dict) (.values.podAnnotations | default dict) }}
  {{ $key }}: {{ quote $value }}
  {{- end }}
{{- end }}

{{/* Ends in the list of volumes, which the caller continues. */}}
{{- define "apogeemq.podSpec" -}}
{{- $all := .root.Values -}}
automountServiceAccountToken: false
# The variables of a Service named apogee-* would be read as settings.
enableServiceLinks: false
imagePullSecrets: {{ toJson $all.imagePullSecrets }}
nodeSelector: {{ toJson $all.nodeSelector }}
tolerations: {{ toJson $all.tolerations }}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
volumes:
  - {name: tmp, emptyDir: {}}
  {{- with include "apogeemq.tls" .root | fromYaml }}
  # With items, a pod names the entry that is missing. 288 is mode 0440.
  - name: tls
    secret:
      secretName: {{ quote .secret }}
      defaultMode: 288
      items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}, {key: ca.crt, path: ca.crt}]
  {{- end }}
  {{- range .values.extraVolumes }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/* Ends in the list of mounts, which the caller continues. */}}
{{- define "apogeemq.container" -}}
image: {{ required "name the image that you have built: --set image=NAME:TAG" .root.Values.image | quote }}
imagePullPolicy: {{ .root.Values.imagePullPolicy }}
resources: {{ toJson (.values.resources | default dict) }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: state, mountPath: /var/lib/apogeemq}
  # Native libraries are unpacked there.
  - {name: tmp, mountPath: /tmp}
  {{- if include "apogeemq.tls" .root }}
  - {name: tls, mountPath: /etc/apogeemq-tls, readOnly: true}
  {{- end }}
  {{- range .values.extraVolumeMounts }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/* Unlike settings, variables also reach mqadmin in a pod. */}}
{{- define "apogeemq.env" -}}
- {name: NAMESRV_ADDR, value: {{ include "apogeemq.addresses" (list .root 9876) | quote }}}
- {name: APOGEE_LOG_FORMAT, value: {{ quote .root.Values.logFormat }}}
# A pod returns with another address; the JVM would remember the old one for 30 s.
- {name: JAVA_OPT, value: {{ printf "-Dsun.net.inetaddr.ttl=2 %s" (.values.javaOptions | default "") | trim | quote }}}
{{- with include "apogeemq.tls" .root | fromYaml }}
- {name: APOGEE_TLS_SERVER_MODE, value: {{ .mode }}}
- {name: APOGEE_TLS_SERVER_CERT_PATH, value: /etc/apogeemq-tls/tls.crt}
- {name: APOGEE_TLS_SERVER_KEY_PATH, value: /etc/apogeemq-tls/tls.key}
- {name: APOGEE_TLS_ENABLE, value: {{ quote .connect }}}
- {name: APOGEE_TLS_CLIENT_TRUST_CERT_PATH, value: /etc/apogeemq-tls/ca.crt}
- {name: APOGEE_TLS_CLIENT_VERIFY_HOSTNAME, value: "false"}
{{- end }}
{{- range .values.extraEnv }}
- {{ toJson . }}
{{- end }}
{{- end }}
