# Alerts for the nodes of Quoin. One scrape job is one cluster: docs/metrics.md.
groups:
  - name: quoin-cluster
    rules:
      - alert: QuoinNodeDown
        expr: up{job=~"quoin.*"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: >-
            See whether the process runs and read the end of its log. The others go on while a
            majority is there; start it again before another one stops.
      - alert: QuoinNodeVanished
        expr: up{job=~"quoin.*"} offset 15m unless up{job=~"quoin.*"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has disappeared from service discovery"
          description: >-
            Ignore this if the node was removed or has a new address. Otherwise start it again.
      - alert: QuoinNodeUnreachable
        expr: max by (job) (quoin_cluster_nodes_unreachable) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} members of {{ $labels.job }} do not answer the other nodes"
          description: >-
            'kv status' names them. Start them again, or drain and remove them.
      - alert: QuoinReplicaMissing
        expr: max by (job) (quoin_cluster_groups_degraded) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} groups of {{ $labels.job }} lack a replica"
          description: >-
            One more failure would stop them. 'kv status' shows the nodes that are away and the moves
            in progress.
      - alert: QuoinClockSkew
        expr: quoin_cluster_clock_ignored > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the cluster's"
          description: >-
            The node uses the majority's time meanwhile. Check NTP on its machine before a second
            clock goes wrong.
      - alert: QuoinNodeNotReady
        expr: quoin_server_ready == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} runs, but takes no part"
          description: >-
            'kv status -w table' shows what its replicas wait for. Mostly it does not reach the other
            nodes at their peer endpoints. Go on with no rolling restart until it is ready.
      - alert: QuoinShardWithoutLeader
        expr: quoin_raft_leaderless > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} have no leader"
          description: >-
            Their shards take no writes. If other nodes say so as well, a majority is missing: bring
            back the nodes that are down. If it is this one alone, it is cut off from the others.
      - alert: QuoinReplicaBehind
        expr: >-
          quoin_raft_replica_applied_index
          < on (job, group) group_left ()
          max by (job, group) (quoin_raft_replica_commit_index offset 1m)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} on {{ $labels.instance }} is more than a minute behind"
          description: >-
            Compare the disk and the processors of this node with those of the others. Until it has
            caught up, its shards have one failure less to spare.
      - alert: QuoinElectionsOften
        expr: >-
          increase(quoin_raft_leader_changes_total[15m])
          > on (job, instance) 3 * quoin_raft_replicas
        labels:
          severity: warning
        annotations:
          summary: "Leaders change again and again, as {{ $labels.instance }} sees it"
          description: >-
            Look for long pauses of the JVM, slow syncs of the log and a network that loses packets.
            On slow machines a longer quoin.cluster.heartbeat helps.
      - alert: QuoinVersionsDiffer
        expr: count by (job) (count by (job, version) (quoin_build_info)) > 1
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "The nodes of {{ $labels.job }} run different versions"
          description: Upgrade the remaining nodes, then run 'kv upgrade finish'.

  - name: quoin-requests
    rules:
      - alert: QuoinSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, kind, le)
          (rate(quoin_server_requests_seconds_bucket{kind=~"get|get_all|put|update|delete|batch"}[5m])))
          > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "1 % of all {{ $labels.kind }} on {{ $labels.instance }} take over {{ $value | humanizeDuration }}"
          description: >-
            On the dashboard look from the top down at what else is high: requests that wait for a
            thread, syncs, stalls, pauses of the JVM.
      - alert: QuoinOverloaded
        expr: sum by (job, instance) (rate(quoin_server_refused_total{reason="overloaded"}[5m])) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} turns away {{ $value | humanize }} requests per second"
          description: >-
            Clients repeat them, and wait longer. Find out who sends more than usual; if it is to
            stay, add nodes.
      - alert: QuoinDefect
        expr: increase(quoin_server_defects_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A {{ $labels.kind }} on {{ $labels.instance }} met a defect of the node"
          description: The node's log has a stack trace at that time. Report it.

  - name: quoin-storage
    rules:
      - alert: QuoinDamage
        expr: quoin_storage_damages_total > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has found damaged data"
          description: >-
            Check the disk. In a cluster stop the node, empty its directory and start it again: it
            gets its data from the others. A single node needs a backup.
      - alert: QuoinBackgroundFails
        expr: increase(quoin_storage_background_failures_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "Background work of the engine fails on {{ $labels.instance }}"
          description: The node's log says why. Mostly the disk is full or fails.
      - alert: QuoinDiskFull
        expr: disk_free_bytes{job=~"quoin.*"} / disk_total_bytes < 0.1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of the disk of {{ $labels.instance }} are free"
          description: >-
            Make room or enlarge the disk. A node whose disk is full takes no writes, and compaction
            needs room before it gives some back.
      - alert: QuoinSyncSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le)
          (rate(quoin_raft_log_sync_seconds_bucket[5m])
          or rate(quoin_storage_sync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "1 % of the syncs of {{ $labels.instance }} take over {{ $value | humanizeDuration }}"
          description: >-
            Each write waits for one. See who else writes to this disk; a cloud disk may have used up
            its operations per second.
      - alert: QuoinWritersStall
        expr: rate(quoin_storage_stall_seconds_sum[5m]) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Writers on {{ $labels.instance }} wait for compaction"
          description: >-
            More is written than the disk can put in order. Write more slowly, or get a faster disk
            or more nodes.

  - name: quoin-process
    rules:
      - alert: QuoinIndexMemoryLow
        expr: increase(quoin_storage_index_warnings_total[15m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "Memory for the index runs out on {{ $labels.instance }}"
          description: >-
            Give the JVM a larger heap (-Xmx), or the keys an engine that keeps no index of all of
            them in memory.
      - alert: QuoinPauses
        expr: sum by (job, instance) (rate(jvm_gc_pause_seconds_sum{job=~"quoin.*"}[5m])) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The JVM of {{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time in pauses"
          description: Give it a larger heap (-Xmx). Pauses longer than a few heartbeats cost leaders.
      - alert: QuoinOpenFiles
        expr: process_files_open_files{job=~"quoin.*"} / process_files_max_files > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has nearly as many open files as it may"
          description: Raise the limit (ulimit -n, LimitNOFILE=), and see who holds so many connections.
      - alert: QuoinBackupFails
        expr: max by (job) (quoin_backup_failing) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Backups, the archive of changes or the trial restore of {{ $labels.job }} fail"
          description: kv status names the reason. Mend the target; the nodes retry by themselves.
      - alert: QuoinBackupOld
        expr: time() - max by (job) (quoin_backup_latest_timestamp_seconds) > 2 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has no backup of the last two days"
          description: See kv status. Raise the limit of this rule if backups are scheduled less often than daily.
      - alert: QuoinArchiveGap
        expr: delta(quoin_backup_gaps[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "Some moments of the last hour of {{ $labels.job }} cannot be restored"
          description: kv backup list shows which. A larger heap (-Xmx) keeps changes for longer.
      - alert: QuoinArchiveBehind
        expr: time() - (max by (job) (quoin_backup_archived_timestamp_seconds) > 0) > 900
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Changes of {{ $labels.job }} have not been archived for 15 minutes"
          description: The target is slow, or a shard has no leader. See kv status.
