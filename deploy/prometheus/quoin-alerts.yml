# Alerting rules for Quoin. They assume one scrape job per cluster; see docs/reference/metrics.md.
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
            Check whether the process is running and read the end of its log. The cluster stays
            available while a majority of the nodes is up, so restart this node before another one
            fails.
      - alert: QuoinNodeVanished
        expr: up{job=~"quoin.*"} offset 15m unless up{job=~"quoin.*"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has disappeared from service discovery"
          description: >-
            Ignore this alert if the node was removed or has a new address. Otherwise restart the
            node.
      - alert: QuoinNodeUnreachable
        expr: max by (job) (quoin_cluster_nodes_unreachable) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Nodes of {{ $labels.job }} cannot reach {{ $value }} of its members"
          description: >-
            Run 'kv status' to find the unreachable nodes. Restart them, or drain and remove them.
      - alert: QuoinReplicaMissing
        expr: max by (job) (quoin_cluster_groups_degraded) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} Raft groups of {{ $labels.job }} are missing a replica"
          description: >-
            One more failure would make these groups unavailable. Run 'kv status' to see the
            unreachable nodes and the replica moves in progress.
      - alert: QuoinNodeLost
        expr: max by (job) (quoin_cluster_nodes_lost) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} nodes of {{ $labels.job }} stay down, and their replicas are rebuilt elsewhere"
          description: >-
            Run 'kv status' to find the nodes. Restart them, or drain and remove them. Check that
            the remaining disks have room for the replicas.
      - alert: QuoinShardWithoutMajority
        expr: min by (job) (quoin_cluster_groups_without_majority) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} groups of {{ $labels.job }} have lost their majority"
          description: >-
            Restart the failed nodes. If their disks are gone, see entries 3 and 11 of the runbook.
      - alert: QuoinZoneRisk
        expr: max by (job) (quoin_cluster_groups_crowded) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} groups of {{ $labels.job }} would lose their majority with one zone"
          description: >-
            Run 'kv status' to see the zones. Add or restart nodes until there are three zones.
      - alert: QuoinSplitSlow
        expr: max by (job) (quoin_cluster_splits) > 0
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: "A split in {{ $labels.job }} has been running for six hours"
          description: >-
            Run 'kv status' to see its progress and its last error. Cancel it with 'kv pool split
            NAME --cancel' if it does not advance.
      - alert: QuoinMoveSlow
        expr: max by (job) (quoin_cluster_moves) > 0
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: "Replicas of {{ $labels.job }} have been moving for six hours"
          description: >-
            Run 'kv move list' and 'kv status' to see whether the moves advance.
      - alert: QuoinGroupPinned
        expr: max by (job) (quoin_cluster_groups_pinned) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} groups of {{ $labels.job }} are not repaired, because a move was cancelled"
          description: >-
            Run 'kv move resume'.
      - alert: QuoinQuotaReached
        expr: max by (job) (quoin_cluster_keyspaces_over_quota) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} keyspaces of {{ $labels.job }} have reached their quota and reject writes"
          description: >-
            Run 'kv status' to find them. Delete entries, or raise the quota with 'kv keyspace
            quota'.
      - alert: QuoinClockSkew
        expr: quoin_cluster_clock_ignored > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the rest of the cluster"
          description: >-
            The node is ignoring its own clock and using the time of the majority. Fix NTP on its
            machine before a second clock drifts.
      - alert: QuoinTokenKeysMissing
        expr: quoin_server_token_keys_missing == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not fetched any token keys"
          description: >-
            The node rejects all tokens and is not ready. Its log says why it cannot fetch
            quoin.security.tokens.jwks.url.
      - alert: QuoinAccountsStale
        expr: quoin_server_accounts_age_seconds > 10
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot read the current users and roles"
          description: >-
            Removed users keep their access on this node. Restore its connection to a majority, or
            stop it.
      - alert: QuoinCertificateExpiring
        expr: quoin_server_certificate_expiry_timestamp_seconds - time() < 14 * 86400 > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Certificate {{ $labels.subject }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: >-
            Replace it in the file of {{ $labels.setting }}. The node reloads the file without a
            restart. If your certificates are renewed later than 14 days before their end, lower the
            threshold of this rule.
      - alert: QuoinCertificateExpired
        expr: quoin_server_certificate_expiry_timestamp_seconds{own="true"} <= time()
        labels:
          severity: critical
        annotations:
          summary: "Certificate {{ $labels.subject }} of {{ $labels.instance }} has expired"
          description: >-
            Open connections continue, but new ones fail, so do not restart any node. Replace the
            certificate in the file of {{ $labels.setting }}; see entry 9 of the runbook.
      - alert: QuoinTrustedCaExpired
        expr: quoin_server_certificate_expiry_timestamp_seconds{own="false"} <= time()
        labels:
          severity: warning
        annotations:
          summary: "CA certificate {{ $labels.subject }}, which {{ $labels.instance }} trusts, has expired"
          description: >-
            It has not issued the node's own certificate. Replace it in the file of
            {{ $labels.setting }}, or remove it if nothing uses it.
      - alert: QuoinNodeNotReady
        expr: quoin_server_ready == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is running but not ready"
          description: >-
            Run 'kv status -w table' to see what the node's replicas are waiting for. The usual
            cause is that it cannot reach the peer endpoints of the other nodes. Pause any rolling
            restart until it is ready.
      - alert: QuoinShardWithoutLeader
        expr: quoin_raft_leaderless > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} have no leader"
          description: >-
            The affected shards cannot accept writes. If other nodes raise this alert too, a
            majority is down; restart the failed nodes. If only this node raises it, the node is
            partitioned from the others.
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
            Compare the disk and CPU load of this node with the other nodes. Until the replica
            catches up, its group tolerates one failure fewer.
      - alert: QuoinElectionsOften
        expr: >-
          increase(quoin_raft_leader_changes_total[15m])
          > on (job, instance) 3 * quoin_raft_replicas
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} sees frequent leader changes"
          description: >-
            Check for long JVM pauses, slow syncs of the Raft log and packet loss. On slow machines,
            increase quoin.cluster.heartbeat.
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
          (rate(quoin_server_requests_seconds_bucket{kind=~"get|get_all|put|update|delete|batch|write_all|load"}[5m])))
          > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The p99 latency of {{ $labels.kind }} requests on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          description: >-
            Check the dashboard from top to bottom for the cause: requests waiting for a thread,
            slow syncs, write stalls or JVM pauses.
      - alert: QuoinOverloaded
        expr: sum by (job, instance) (rate(quoin_server_refused_total{reason="overloaded"}[5m])) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is overloaded and rejects {{ $value | humanize }} requests per second"
          description: >-
            Clients retry rejected requests and see higher latency. Find the client that is sending
            more than usual, and add nodes if the load is permanent.
      - alert: QuoinDefect
        expr: increase(quoin_server_defects_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A {{ $labels.kind }} request on {{ $labels.instance }} failed with an internal error"
          description: >-
            This is a bug in Quoin. Report it with the stack trace from the node's log.

  - name: quoin-storage
    rules:
      - alert: QuoinDamage
        # A cluster repairs damage, so there the alert ends after an hour.
        expr: >-
          increase(quoin_storage_damages_total[1h]) > 0
          or (quoin_storage_damages_total > 0 unless on (job, instance) quoin_raft_replicas)
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has found damaged data"
          description: >-
            Check the disk. A cluster rebuilds a damaged replica by itself; see entry 2 of the
            runbook. Restore a standalone node from a backup.
      - alert: QuoinReplicaSick
        expr: quoin_raft_sick > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has replicas that are stalled, damaged or full"
          description: >-
            Healthy replicas serve in their place, but their shards tolerate one failure fewer. Run
            kv status, and see entry 2 of the runbook.
      - alert: QuoinReplicasDiffer
        expr: increase(quoin_raft_differences_total[1h]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has found that the replicas of a shard differ"
          description: >-
            A replica that differs from the majority is rebuilt. The node's log names it; see entry
            16 of the runbook.
      - alert: QuoinUnrepaired
        expr: quoin_raft_unrepaired > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has found a fault that is not repaired"
          description: >-
            Replicas differ without a majority, or an eventual replica has damaged entries. Run kv
            status, which names the shard and the entry of the runbook.
      - alert: QuoinBackgroundFails
        expr: increase(quoin_storage_background_failures_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "Background work of the storage engine is failing on {{ $labels.instance }}"
          description: >-
            See the node's log for the cause, which is usually a full or failing disk.
      - alert: QuoinNodeAlmostFull
        expr: >-
          quoin_cluster_resource_used_bytes / quoin_cluster_resource_limit_bytes >= 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has used {{ $value | humanizePercentage }} of its {{ $labels.resource }} limit"
          description: >-
            At the limit, the shards on this node reject new data. Delete data, add nodes, or
            {{ if eq $labels.resource "memory" }}restart the node with a larger heap
            (-Xmx){{ else }}enlarge its disk{{ end }}. See entry 6 of the runbook.
      - alert: QuoinNodeFull
        # A node at its limit accepts a few writes whenever a little is freed.
        expr: max_over_time(quoin_cluster_resource_full[2m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "The {{ $labels.resource }} of {{ $labels.instance }} is full"
          description: >-
            The shards on this node reject new data with NO_SPACE. Reads and deletes still work.
            Delete data, add nodes, or {{ if eq $labels.resource "memory" }}restart the node with a
            larger heap (-Xmx){{ else }}enlarge its disk{{ end }}. See entry 6 of the runbook.
      - alert: QuoinDiskFull
        expr: disk_free_bytes{job=~"quoin.*"} / disk_total_bytes < 0.1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} has only {{ $value | humanizePercentage }} free space"
          description: >-
            Free some space or enlarge the disk. A node with a full disk rejects writes, and
            compaction needs free space before it can reclaim any.
      - alert: QuoinSyncSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le)
          (rate(quoin_raft_log_sync_seconds_bucket[5m])
          or rate(quoin_storage_sync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The p99 latency of disk syncs on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          description: >-
            Every durable write waits for a sync. Check for other processes writing to this disk. A
            cloud disk may have reached its IOPS limit.
      - alert: QuoinWritersStall
        expr: rate(quoin_storage_stall_seconds_sum[5m]) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Writes on {{ $labels.instance }} are stalled by compaction"
          description: >-
            Compaction cannot keep up with the writes. Reduce the write rate, use a faster disk or
            add nodes.

  - name: quoin-process
    rules:
      - alert: QuoinIndexMemoryLow
        expr: increase(quoin_storage_index_warnings_total[15m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is running out of memory for the key index"
          description: >-
            Increase the JVM heap (-Xmx), or use a storage engine that does not keep an index of all
            keys in memory (rocks or lmdb).
      - alert: QuoinPauses
        expr: sum by (job, instance) (rate(jvm_gc_pause_seconds_sum{job=~"quoin.*"}[5m])) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The JVM of {{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time in GC pauses"
          description: >-
            Increase the JVM heap (-Xmx). Pauses longer than a few heartbeats cause leader
            elections.
      - alert: QuoinOpenFiles
        expr: process_files_open_files{job=~"quoin.*"} / process_files_max_files > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is close to its limit of open files"
          description: >-
            Raise the limit (ulimit -n, LimitNOFILE=), and check for clients with many connections.
      - alert: QuoinBackupFails
        expr: max by (job) (quoin_backup_failing) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Backups, change archiving or trial restores of {{ $labels.job }} are failing"
          description: >-
            Run 'kv status' for the cause and fix the backup target. The nodes retry automatically.
      - alert: QuoinBackupOld
        expr: time() - max by (job) (quoin_backup_latest_timestamp_seconds) > 2 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The latest backup of {{ $labels.job }} is more than two days old"
          description: >-
            Run 'kv status' for the cause. If backups are scheduled less often than daily, raise the
            threshold of this rule.
      - alert: QuoinArchiveGap
        expr: delta(quoin_backup_gaps[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "The change archive of {{ $labels.job }} has a new gap"
          description: >-
            Points in time within the gap cannot be restored; 'kv backup list' shows the restorable
            ranges. A larger heap (-Xmx) lets nodes buffer unarchived changes for longer.
      - alert: QuoinArchiveBehind
        expr: time() - (max by (job) (quoin_backup_archived_timestamp_seconds) > 0) > 900
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Changes of {{ $labels.job }} have not been archived for 15 minutes"
          description: >-
            The backup target is slow or a shard has no leader. Run 'kv status' for details.
  # These metrics come from your applications, so scrape those too, in jobs of any name.
  - name: quoin-queues
    rules:
      - alert: QuoinQueueBacklog
        expr: max by (job, keyspace, store, kind, queue) (quoin_queue_due_age_seconds > 300)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A job of {{ $labels.kind }} {{ $labels.queue }} has been due for {{ $value | humanizeDuration }}"
          description: >-
            Its workers have stopped, or are too slow. Run 'kv queue list', and read the log of the
            application. See entry 17 of the runbook.
      - alert: QuoinNewDeadLetters
        # The timer misses a process that ends before its next scrape, and the gauge has a limit.
        expr: >-
          sum by (job, keyspace, store, kind, queue) (increase(quoin_queue_attempts_seconds_count{result="dead"}[15m])) > 0
          or max by (job, keyspace, store, kind, queue) (quoin_queue_dead_letters > 0)
          - max by (job, keyspace, store, kind, queue) (quoin_queue_dead_letters offset 15m >= 0) > 0
        labels:
          severity: warning
        annotations:
          summary: "Workers have given up on jobs of {{ $labels.kind }} {{ $labels.queue }}"
          description: >-
            For a queue, 'kv queue dead' shows the errors. For a task, read the log of the
            application. See entry 18 of the runbook.
      - alert: QuoinTaskFails
        # The stored attempts outlast a restart, but begin at 0 with each occurrence. So the timers
        # cover frequent tasks: those that fail quickly, and those whose attempts are slow.
        expr: >-
          max by (job, keyspace, store, kind, queue) (max_over_time(quoin_task_failed_attempts[5m])) >= 3
          or sum by (job, keyspace, store, kind, queue) (increase(quoin_queue_attempts_seconds_count{kind="task", result="failed"}[15m])) > 2.5
          unless sum by (job, keyspace, store, kind, queue) (increase(quoin_queue_attempts_seconds_count{kind="task", result="completed"}[15m])) > 0
          or sum by (job, keyspace, store, kind, queue) (increase(quoin_queue_attempts_seconds_count{kind="task", result="failed"}[3h])) > 2.5
          and on (job, keyspace, store, kind, queue)
          (max_over_time(quoin_task_failed_attempts[5m]) > 0 or max_over_time(quoin_task_running_seconds[5m]) > 0)
          unless sum by (job, keyspace, store, kind, queue) (increase(quoin_queue_attempts_seconds_count{kind="task", result="completed"}[3h])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Task {{ $labels.queue }} of {{ $labels.store }} keeps failing"
          description: >-
            'kv queue list' shows its failed attempts. For the error, search the log of the application
            for 'A job failed: task {{ $labels.queue }}'. See entry 18 of the runbook.
      - alert: QuoinTaskHangs
        # An attempt has lasted three hours, and an hour beyond the next occurrence. Or the task has
        # been running for two days without completing, which also covers one that each deployment
        # starts again.
        expr: >-
          max by (job, keyspace, store, kind, queue) (max_over_time(quoin_task_running_seconds[5m])) > 3 * 3600
          and time() - max by (job, keyspace, store, kind, queue) (max_over_time(quoin_task_next_run_timestamp_seconds[5m])) > 3600
          or count_over_time((max by (job, keyspace, store, kind, queue) (quoin_task_running_seconds) > 0)[2d:30m]) >= 90
          unless sum by (job, keyspace, store, kind, queue) (increase(quoin_queue_attempts_seconds_count{kind="task", result="completed"}[2d])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Task {{ $labels.queue }} of {{ $labels.store }} does not finish"
          description: >-
            'kv queue list' shows how long it has been running, and a thread dump of the application
            shows where. See entry 17 of the runbook.
      - alert: QuoinQueueStatusUnknown
        # Only NaN differs from itself.
        expr: count by (job, instance) (quoin_queue_due_age_seconds != quoin_queue_due_age_seconds)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot read the status of its queues or tasks"
          description: >-
            Its workers probably cannot use the store either, and the other alerts for queues and tasks
            cannot fire. Read the log of the application. See entry 17 of the runbook.
