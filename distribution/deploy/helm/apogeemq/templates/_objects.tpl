{{/* The checks and objects that both charts have. */}}

{{/* A map as Java properties. YAML's numbers are floats, which would be printed with an exponent. */}}
{{- define "apogeemq.properties" -}}
{{- range $key, $value := . }}
{{- if not (kindIs "invalid" $value) }}
{{ $key }}={{ if kindIs "float64" $value }}{{ toJson $value }}{{ else }}{{ $value }}{{ end }}
{{- end }}
{{- end }}
{{- end }}

{{/* .Values.external as YAML, checked; empty if it is off. It is absent after an upgrade with --reuse-values. */}}
{{- define "apogeemq.external" -}}
{{- $external := mergeOverwrite (dict "firstNodePort" 30900) (.Values.external | default dict) -}}
{{- with $external.type -}}
{{- if not (has . (list "LoadBalancer" "NodePort")) }}{{ fail (printf "external.type is '%v': use LoadBalancer or NodePort" .) }}{{ end -}}
{{- if and (eq . "LoadBalancer") (not $external.domain) }}{{ fail "brokers must know the names of their load balancers: set external.domain" }}{{ end -}}
{{- if and (eq . "NodePort") $external.sourceRanges }}{{ fail "external.sourceRanges can't close a node port: remove it and use a firewall, or use LoadBalancer" }}{{ end -}}
{{- if mod (int $external.firstNodePort) 100 }}{{ fail (printf "external.firstNodePort is %v: use a multiple of 100" $external.firstNodePort) }}{{ end -}}
{{ toYaml $external }}
{{- end -}}
{{- end }}

{{/* Takes a dict with external, pod and labels. Ends in the list of ports, which the caller continues. */}}
{{- define "apogeemq.externalService" -}}
{{- $external := .external -}}
{{- $isNodePort := eq $external.type "NodePort" -}}
{{- $dns := ternary dict (dict "external-dns.alpha.kubernetes.io/hostname" (printf "%s.%v" .pod $external.domain)) $isNodePort }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .pod }}-external
  labels: {{- .labels | nindent 4 }}
  annotations: {{ merge $dns ($external.annotations | default dict) | toJson }}
spec:
  type: {{ $external.type }}
  # A broker can be master before Kubernetes counts it as ready.
  publishNotReadyAddresses: true
  {{- if not $isNodePort }}
  # Access control then sees the address of the client, not that of a node.
  externalTrafficPolicy: Local
  loadBalancerSourceRanges: {{ toJson ($external.sourceRanges | default list) }}
  {{- end }}
  selector:
    statefulset.kubernetes.io/pod-name: {{ .pod }}
  ports:
{{- end }}

{{/* From (list ROOT STATEFULSET CHART), where only the other chart has that StatefulSet. */}}
{{- define "apogeemq.refuseOtherChart" -}}
{{- $release := (index . 0).Release -}}
{{- $labels := lookup "apps/v1" "StatefulSet" $release.Namespace (index . 1) | dig "metadata" "labels" dict -}}
{{- if and (eq (get $labels "app.kubernetes.io/name") "apogeemq") (eq (get $labels "app.kubernetes.io/instance") $release.Name) -}}
{{- fail (printf "release '%s' runs the chart %s, whose servers this one would delete: upgrade it with that chart, or install this one under another name" $release.Name (index . 2)) -}}
{{- end -}}
{{- end }}

{{/* From (list ROOT SECRET KEYS ADVICE). A Secret that is missing passes, since cert-manager may be about to write it. */}}
{{- define "apogeemq.requireEntries" -}}
{{- with lookup "v1" "Secret" (index . 0).Release.Namespace (index . 1) -}}
{{- $data := .data | default dict -}}
{{- range index $ 2 -}}
{{- if not (get $data .) }}{{ fail (printf "Secret '%s' has no %s: %s" (index $ 1) . (index $ 3)) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end }}

{{- define "apogeemq.checkTlsSecrets" -}}
{{- with (.Values.tls).secret -}}
{{- include "apogeemq.requireEntries" (list $ . (list "tls.crt" "tls.key") "tls.secret needs a certificate and its key") -}}
{{- end -}}
{{- with (.Values.tls).caSecret | default (.Values.tls).secret -}}
{{- include "apogeemq.requireEntries" (list $ . (list "ca.crt") "set tls.caSecret to a Secret that has the authority's certificate under that key") -}}
{{- end -}}
{{- end }}

{{/* The next two take (list ROOT COMPONENT). The name is empty for the namespace's default account. */}}
{{- define "apogeemq.accountName" -}}
{{- $account := (index . 0).Values.serviceAccount | default dict -}}
{{- if $account.name }}{{ $account.name }}{{ else if or $account.create (index . 0).Values.zoneFromNodeLabel }}{{ (index . 0).Release.Name }}-{{ index . 1 }}{{ end -}}
{{- end }}

{{- define "apogeemq.account" -}}
{{- $account := (index . 0).Values.serviceAccount | default dict }}
{{- /* The namespace's default account must not get the right to read a machine's labels. */}}
{{- if or $account.create (and (index . 0).Values.zoneFromNodeLabel (not $account.name)) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "apogeemq.accountName" . | quote }}
  labels: {{- include "apogeemq.labels" . | nindent 4 }}
  annotations: {{ toJson ($account.annotations | default dict) }}
{{- else if $account.annotations }}
{{- fail "the chart annotates only an account of its own: set serviceAccount.create=true" }}
{{- end }}
{{- end }}

{{/* Empty under helm template and Argo CD, where lookup finds nothing. A cluster answers with a list, even an empty one. */}}
{{- define "apogeemq.seesCluster" }}{{ if lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}true{{ end }}{{ end }}

{{/* From (list ROOT NAME). Helm replaces a hook, but kubectl apply can't change a Job, so there each change brings a new one. */}}
{{- define "apogeemq.jobName" -}}
{{- $root := index . 0 -}}
{{- $name := print $root.Release.Name "-" (index . 1) -}}
{{- if include "apogeemq.seesCluster" $root }}{{ $name }}{{ else -}}
{{ trunc 56 $name }}-{{ list $root.Chart.Version $root.Values (include "apogeemq.securityContext" $root) | toJson | sha256sum | trunc 6 }}
{{- end -}}
{{- end }}

{{- define "apogeemq.jobExpiry" }}{{ if not (include "apogeemq.seesCluster" .) }}ttlSecondsAfterFinished: 600{{ end }}{{ end }}

{{/*
The Job that runs mqadmin apply, if there is anything to apply. Takes a dict:
  root     the chart's context
  brokers  the replica sets to wait for
  files    texts by name, besides apply.file
  env      more variables, as a pod has them
  secret   the name of one more Secret with variables, if any
*/}}
{{- define "apogeemq.apply" -}}
{{- $values := .root.Values.apply | default dict }}
{{- $files := .files | default dict }}
{{- with $values.file }}
{{- if not (and (kindIs "string" .) (regexMatch "[:#]" .)) }}{{ fail "apply.file takes the text of the file: use --set-file apply.file=FILE" }}{{ end }}
{{- $_ := set $files "apply.yaml" . }}
{{- end }}
{{- if $files }}
{{- $pod := dict "root" .root "name" "apply" "values" $values }}
{{- $name := printf "%s-apply" .root.Release.Name }}
{{- $labels := include "apogeemq.labels" (list .root "apply") }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
data: {{ toJson $files }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "apogeemq.jobName" (list .root "apply") }}
  labels: {{- $labels | nindent 4 }}
  annotations:
    # Helm waits for the Job and fails with it. The Job stays until the next one, for its log.
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  # The same upgrade may restart a master.
  backoffLimit: 2
  # Ends a pod that can't start, as for a misspelt image.
  activeDeadlineSeconds: 3600
  {{- include "apogeemq.jobExpiry" .root | nindent 2 }}
  template:
    metadata: {{- include "apogeemq.podMetadata" $pod | nindent 6 }}
    spec:
      restartPolicy: Never
      {{- include "apogeemq.podSpec" $pod | nindent 6 }}
        - {name: state, emptyDir: {}}
        - {name: settings, configMap: {name: {{ $name }}}}
      containers:
        - name: apply
          command: [mqadmin, apply, {{ range $file, $_ := $files }}-f, /etc/apogeemq/{{ $file }}, {{ end }}--wait, "240", --brokers, {{ join "," .brokers | quote }}]
          envFrom:
            {{- range compact (list .secret $values.secret) }}
            - secretRef: {name: {{ quote . }}}
            {{- end }}
          env: {{- include "apogeemq.env" $pod | nindent 12 }}
            {{- range .env }}
            - {{ toJson . }}
            {{- end }}
          {{- include "apogeemq.container" $pod | nindent 10 }}
            - {name: settings, mountPath: /etc/apogeemq, readOnly: true}
{{- end }}
{{- end }}
