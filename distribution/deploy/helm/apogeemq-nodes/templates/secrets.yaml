{{- /*
A Secret that is generated once, from (list ROOT NAME TEXTS). As a hook it is no part of the release,
so an uninstall keeps it, and a rollback brings no former password back.
*/}}
{{- define "apogeemq.generatedSecret" }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ index . 1 }}
  labels: {{- include "apogeemq.labels" (list (index . 0) "node") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-1"
    {{- include "apogeemq.keptByArgo" . | nindent 4 }}
data:
  {{- range $key, $text := index . 2 }}
  {{ $key }}: {{ b64enc $text | quote }}
  {{- end }}
{{- end }}

{{- /* Argo CD renders none of these Secrets, but may take them for its own by their labels. */}}
{{- define "apogeemq.keptByArgo" -}}
argocd.argoproj.io/hook: Skip
argocd.argoproj.io/sync-options: Prune=false,Delete=false
argocd.argoproj.io/compare-options: IgnoreExtraneous
{{- end }}

{{- $namespace := .Release.Namespace }}
{{- if include "apogeemq.seesCluster" . }}
{{- $name := include "apogeemq.secret" . }}
{{- if not (or .Values.existingSecret (lookup "v1" "Secret" $namespace $name)) }}
{{- range $i := until 3 }}
{{- $claim := printf "state-%s-%d" $.Release.Name $i }}
{{- if lookup "v1" "PersistentVolumeClaim" $namespace $claim }}
{{- fail (printf "Secret '%s' is missing, and the data in claim '%s' needs its keys: restore it, or set existingSecret.%s" $name $claim (include "apogeemq.startOver" $)) }}
{{- end }}
{{- end }}
{{- $password := randAlphaNum 40 }}
{{- include "apogeemq.generatedSecret" (list . $name (dict
  "admin-password" $password
  "password.key" (println (randBytes 32))
  "secrets.conf" (printf "initAuthenticationUser=%s\ninnerClientAuthenticationCredentials=%s\n"
    (toJson (dict "username" "admin" "password" $password))
    (toJson (dict "accessKey" "servers" "secretKey" (randAlphaNum 40)))))) }}
{{- end }}

{{- range $user, $secret := include "apogeemq.userSecrets" . | fromYaml }}
{{- if lookup "v1" "Secret" $namespace $secret }}
{{- include "apogeemq.requireEntries" (list $ $secret (list "ROCKETMQ_SECRET_KEY") "put the user's password there") }}
{{- else }}
{{- include "apogeemq.generatedSecret" (list $ $secret (dict "ROCKETMQ_ACCESS_KEY" $user "ROCKETMQ_SECRET_KEY" (randAlphaNum 40))) }}
{{- end }}
{{- end }}

{{- if not .Values.tls.secret }}
{{- $caName := print .Release.Name "-ca" }}
{{- $ca := dict }}
{{- with lookup "v1" "Secret" $namespace $caName }}
{{- include "apogeemq.requireEntries" (list $ $caName (list "ca.crt" "ca.key") "the chart signs with it, unless you set tls.secret") }}
{{- $ca = buildCustomCert (get .data "ca.crt") (get .data "ca.key") }}
{{- else }}
{{- if lookup "apps/v1" "StatefulSet" $namespace .Release.Name }}
{{- fail (printf "Secret '%s' is missing, and no client would trust a new authority: restore it, or set tls.secret.%s" $caName (include "apogeemq.startOver" .)) }}
{{- end }}
{{- $ca = genCA (print "ApogeeMQ CA " (randAlphaNum 8)) 7300 }}
{{- include "apogeemq.generatedSecret" (list . $caName (dict "ca.crt" $ca.Cert "ca.key" $ca.Key)) }}
{{- end }}

{{- /* It names all possible nodes, so that growth needs no new certificate. */}}
{{- $hosts := concat (list "localhost" "127.0.0.1" .Values.external.host) (.Values.sharedNames | default list) }}
{{- range list "grpc" "console" }}{{ $hosts = concat $hosts (include "apogeemq.aliases" (list $ .) | splitList ",") }}{{ end }}
{{- range $i := until 26 }}
{{- $hosts = append $hosts (include "apogeemq.host" (list $ $i)) }}
{{- with $.Values.external.domain }}{{ $hosts = append $hosts (printf "%s-%d.%s" $.Release.Name $i .) }}{{ end }}
{{- end }}
{{- $addresses := list }}
{{- $names := list }}
{{- range compact $hosts | uniq }}
{{- if regexMatch "^[0-9.]+$|:" . }}{{ $addresses = append $addresses . }}{{ else }}{{ $names = append $names . }}{{ end }}
{{- end }}
{{- $checksum := list $ca.Cert $addresses $names | toJson | sha256sum }}
{{- $present := lookup "v1" "Secret" $namespace (include "apogeemq.tlsSecret" .) }}
{{- $data := $present.data }}
{{- if ne (dig "metadata" "annotations" "checksum/names" "" $present) $checksum }}
{{- $signed := genSignedCert .Release.Name $addresses $names 3650 $ca }}
{{- $data = dict "tls.crt" (b64enc $signed.Cert) "tls.key" (b64enc $signed.Key) }}
{{- end }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ include "apogeemq.tlsSecret" . }}
  labels: {{- include "apogeemq.labels" (list . "node") | nindent 4 }}
  annotations:
    checksum/names: {{ quote $checksum }}
    {{- include "apogeemq.keptByArgo" . | nindent 4 }}
data: {{ toJson $data }}
{{- end }}

{{- else if or (not .Values.existingSecret) (not .Values.tls.secret) (include "apogeemq.userSecrets" .) }}
# Without access to the cluster, the chart generates no Secret, since that could replace a key. The pods wait for theirs.
# This command makes those that are missing. Repeat it when you add a user or a host name:
#   helm template {{ .Release.Name }} CHART -f VALUES -n {{ $namespace }} --dry-run=server --is-upgrade -s templates/secrets.yaml | kubectl apply --server-side -n {{ $namespace }} -f -
{{- end }}
