{{/* The configuration of all nodes. It does not depend on replicas, so scaling restarts no pod. */}}
{{- define "quoin.config" -}}
quoin {
  node.name = ${POD_NAME}
  cluster {
    # Names, because a pod's address changes when it is replaced.
    founders {
      {{- range until (int .Values.founders) }}
      "{{ $.Release.Name }}-{{ . }}" = "{{ $.Release.Name }}-{{ . }}.{{ include "quoin.domain" $ }}:7500"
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
  {{- if .Values.security.secret }}
  security.enabled = true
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
