{{/* The configuration of all nodes. It does not depend on replicas, so scaling restarts no pod. */}}
{{- define "quoin.config" -}}
quoin {
  node.name = ${POD_NAME}
  {{- with .Values.zones }}
  {{- if and .enabled (not .byPod) }}
  node.zone = ${POD_ZONE}
  {{- end }}
  {{- end }}
  cluster {
    # Names, because a pod's address changes when it is replaced.
    founders {
      {{- range until (int .Values.founders) }}
      "{{ include "quoin.name" $ }}-{{ . }}" = "{{ include "quoin.name" $ }}-{{ . }}.{{ include "quoin.domain" $ }}:7500"
      {{- end }}
    }
    host = ${POD_NAME}".{{ include "quoin.domain" . }}"
    # The pod's own name may not resolve yet when it starts.
    peer.endpoint = "0.0.0.0:7500"
    shards = {{ int .Values.shards }}
  }
  store {
    engine = {{ toJson .Values.engine }}
    # Not the root of the volume, which may hold lost+found.
    data = "/data/store"
  }
  listeners {
    main { transport = netty, endpoint = "0.0.0.0:7400" }
    grpc { transport = grpc, endpoint = "0.0.0.0:7401" }
    web { transport = http, endpoint = "0.0.0.0:7403" }
  }
  shutdown.patience = {{ int .Values.shutdownSeconds }}s
  {{- if .Values.tls.secret }}
  {{- range list "listeners.main" "listeners.grpc" "listeners.web" "cluster.peer" }}
  {{ . }}.tls { certificate = "/secrets/tls/tls.crt", key = "/secrets/tls/tls.key" }
  {{- end }}
  cluster.peer.tls.ca = "/secrets/tls/ca.crt"
  {{- end }}
  security.enabled = {{ dig "enabled" true .Values.security }}
  {{- with .Values.security.tokens }}
  {{- if .issuer }}
  security.tokens {
    issuer = {{ toJson .issuer }}
    audience = {{ .audience | default "quoin" | toJson }}
    roles = {{ .rolesClaim | default "roles" | toJson }}
    subjects = {{ .subjects | default dict | toJson }}
    {{- with .jwks }}
    {{- if .kubernetes }}
    jwks {
      url = "https://kubernetes.default.svc/openid/v1/jwks"
      ca = "/secrets/jwks/ca.crt"
      bearer-file = "/secrets/jwks/token"
    }
    {{- else if .url }}
    jwks {
      url = {{ toJson .url }}
      ca = {{ .ca | default "" | toJson }}
      bearer-file = {{ .bearerFile | default "" | toJson }}
    }
    {{- else }}
    keys = "/secrets/jwks/jwks.json"
    {{- end }}
    {{- end }}
  }
  {{- end }}
  {{- end }}
  {{- with .Values.backup }}
  {{- if .to }}
  backup {
    to = {{ toJson .to }}
    schedule = {{ toJson .schedule }}
    trial-restore = {{ toJson .trialRestore }}
    # A copy of the data in /tmp could get the pod evicted.
    trial-directory = "/data/"
    rate = {{ toJson .rate }}
    log = {{ toJson .log }}
    keep = {{ toJson .keep }}
  }
  {{- end }}
  {{- end }}
}
{{ .Values.config }}
{{- end }}
