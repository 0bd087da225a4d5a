{{/* A StatefulSet's name may have 52 characters; Services and the Job add a suffix. */}}
{{- define "lockstep.name" -}}
{{- $chart := .Values.nameOverride | default "lockstep" -}}
{{- $name := contains $chart .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $chart) -}}
{{- .Values.fullnameOverride | default $name | replace "." "-" | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{/*
Takes the chart's context and the namespace's StatefulSets. Under a new name, the servers would get new, empty volumes.
The annotation tells the aliases of this chart in one release apart. Charts up to 0.9.0 did not set it.
*/}}
{{- define "lockstep.refuseRename" -}}
{{- $top := first . -}}
{{- $name := include "lockstep.name" $top -}}
{{- $own := list -}}
{{- range last . -}}
  {{- $volumes := list -}}
  {{- range .spec.template.spec.volumes }}{{ $volumes = append $volumes .name }}{{ end -}}
  {{- $isLockstep := and (has "chart" $volumes) (eq (toString .spec.serviceName) (printf "%s-servers" .metadata.name)) -}}
  {{- $release := get (.metadata.labels | default dict) "app.kubernetes.io/instance" -}}
  {{- $alias := get (.metadata.annotations | default dict) "lockstep/chart" | default $top.Chart.Name -}}
  {{- if or (eq .metadata.name $name) (and $isLockstep (eq $release $top.Release.Name) (eq $alias $top.Chart.Name)) -}}
    {{- $own = append $own .metadata.name -}}
    {{- $labels := dig "spec" "template" "metadata" "labels" dict . -}}
    {{- if and (ne (get $labels "app.kubernetes.io/name" | default "lockstep") "lockstep") (not (hasKey $labels "lockstep/role")) -}}
      {{- fail (printf "the pods of %s are from a chart before 0.8.0, and the Services would no longer select them: upgrade to 0.9.0 first" .metadata.name) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- if and $own (not (has $name $own)) -}}
  {{- fail (printf "renaming the StatefulSet %s to %s would start an empty ensemble: restore nameOverride and fullnameOverride, or delete that StatefulSet first. To add a second ensemble, first upgrade without it" (first $own) $name) -}}
{{- end -}}
{{- end }}

{{- define "lockstep.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Follows either override, so that two ensembles in one release do not select each other's pods. */}}
{{- define "lockstep.appName" -}}
{{ coalesce .Values.fullnameOverride .Values.nameOverride "lockstep" }}
{{- end }}

{{- define "lockstep.selector" -}}
app.kubernetes.io/name: {{ include "lockstep.appName" . }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/*
With an override such as 'zookeeper', the pods of another chart in this release can have both labels above. That does no harm in
the StatefulSet, which owns its pods by name, and whose selector cannot change. Everything else needs a third label.
*/}}
{{- define "lockstep.serverLabels" -}}
{{ include "lockstep.selector" . }}
{{- if ne (include "lockstep.appName" .) "lockstep" }}
lockstep/role: server
{{- end }}
{{- end }}

{{/* Not the servers' labels: the Services and the disruption budget must not select the Job's pod. */}}
{{- define "lockstep.jobSelector" -}}
app.kubernetes.io/name: {{ include "lockstep.appName" . }}-shrink
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "lockstep.backupSelector" -}}
app.kubernetes.io/name: {{ include "lockstep.appName" . }}-backup
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Not empty if the backup is enabled. */}}
{{- define "lockstep.hasBackup" -}}
{{ if (.Values.backup | default dict).enabled }}true{{ end }}
{{- end }}

{{- define "lockstep.adminScheme" -}}
{{ eq (toString (get .Values.config "admin.forceHttps")) "true" | ternary "https" "http" }}
{{- end }}

{{/* Takes a selector and the user's labels. */}}
{{- define "lockstep.podLabels" -}}
{{- $selector := first . -}}
{{ $selector }}
{{- range $key, $value := last . }}
  {{- if hasKey (fromYaml $selector) $key }}
    {{- fail (printf "podLabels cannot set %s: the chart selects its pods by that label" $key) }}
  {{- end }}
{{ quote $key }}: {{ quote $value }}
{{- end }}
{{- end }}

{{- define "lockstep.labels" -}}
{{ include "lockstep.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "lockstep.superSecret" -}}
{{ .Values.superUser.existingSecret | default (printf "%s-super" (include "lockstep.name" .)) }}
{{- end }}

{{/* Not empty if port 2181 is open. */}}
{{- define "lockstep.plaintext" -}}
{{ if or (not .Values.tls.enabled) .Values.tls.allowPlaintext }}true{{ end }}
{{- end }}

{{- define "lockstep.clientAddress" -}}
{{ include "lockstep.name" . }}.{{ include "lockstep.domain" . }}:{{ .Values.tls.enabled | ternary 2281 2181 }}
{{- end }}

{{/* What the servers, the Job and the backup share. */}}
{{- define "lockstep.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{- define "lockstep.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
{{- end }}

{{- define "lockstep.tlsSecret" -}}
{{ required "tls.enabled needs tls.existingSecret: a Secret with tls.key, tls.crt and ca.crt" .Values.tls.existingSecret | quote }}
{{- end }}

{{/*
A single server runs as an ensemble of one, so that new pods can join it and become ready before it restarts.
The name of a new pod does not resolve at first, so a server cannot bind to it.
*/}}
{{- define "lockstep.zooCfg" -}}
{{- $name := include "lockstep.name" . -}}
{{- $settings := dict "dataDir" "/data" "dataLogDir" "/datalog" "standaloneEnabled" false "reconfigEnabled" true "quorumListenOnAllIPs" true -}}
{{- if include "lockstep.plaintext" . -}}
  {{- $_ := set $settings "clientPort" 2181 -}}
{{- end -}}
{{- if .Values.metrics.enabled -}}
  {{- $_ := set $settings "metricsProvider.className" "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider" -}}
{{- end -}}
{{- if .Values.tls.enabled -}}
  {{- $_ := set $settings "secureClientPort" 2281 -}}
  {{- $_ := set $settings "ssl.clientAuth" .Values.tls.clientAuth -}}
  {{- $_ := set $settings "sslQuorum" true -}}
  {{- range list "ssl" "ssl.quorum" -}}
    {{- $_ := set $settings (print . ".keyStore.location") "/conf/keystore.pem" -}}
    {{- $_ := set $settings (print . ".trustStore.location") "/run/secrets/tls/ca.crt" -}}
    {{- $_ := set $settings (print . ".trustStore.type") "PEM" -}}
  {{- end -}}
{{- end -}}
{{- range $key, $value := .Values.config -}}
  {{- if regexMatch `^(server\..*|dynamicConfigFile|dataDir|dataLogDir|clientPort|secureClientPort|standaloneEnabled|reconfigEnabled|admin\.(enableServer|serverPort|serverAddress)|metricsProvider\.httpPort|DigestAuthenticationProvider\.superDigest)$` $key -}}
    {{- fail (printf "config.%s cannot be set: the chart's volumes, probes, Services or scaling depend on it" $key) -}}
  {{- end -}}
  {{- $_ := set $settings $key $value -}}
{{- end -}}
{{- range $key, $value := $settings -}}
{{ $key }}={{ kindIs "string" $value | ternary $value (toJson $value) }}
{{ end -}}
{{- range until (int .Values.replicas) -}}
server.{{ add1 . }}={{ $name }}-{{ . }}.{{ $name }}-servers.{{ include "lockstep.domain" $ }}:2888:3888
{{ end -}}
{{- end }}
