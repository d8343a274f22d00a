# The alert rules of Synod. Prometheus reads this file as it is, and the chart puts it into a PrometheusRule.
# The rules need the labels that the PodMonitors of the chart add.
groups:
  - name: synod
    rules:
      # Clusters whose pods are stopping, stopped or starting because of spec.hibernate.
      - record: synod:cluster_hibernating
        expr: |-
          max by (namespace, synod_dev_cluster) (label_replace(
            coordinationcluster_condition{type="Hibernated", reason=~"Hibernating|Hibernated|Waking"},
            "namespace", "$1", "cluster_namespace", "(.+)"))
      - alert: SynodNoLeader
        expr: |-
          max by (namespace, synod_dev_cluster) (synod_member_has_leader) == 0
          unless on (namespace, synod_dev_cluster) synod:cluster_hibernating
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No member of {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} knows a leader. Writes fail."
          runbook_url: docs/operate/alerts.md#synodnoleader
      - alert: SynodNoMember
        expr: |-
          max by (namespace, synod_dev_cluster) (label_replace(
            coordinationcluster_available,
            "namespace", "$1", "cluster_namespace", "(.+)")) == 0
          unless max by (namespace, synod_dev_cluster) (synod_member_voters)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} has no quorum, and Prometheus reaches no member."
          runbook_url: docs/operate/alerts.md#synodnomember
      # Without targets for its members, most other rules stay silent for a cluster.
      - alert: SynodMembersNotScraped
        expr: |-
          max by (namespace, synod_dev_cluster) (label_replace(
            coordinationcluster_available,
            "namespace", "$1", "cluster_namespace", "(.+)")) == 1
          unless on (namespace, synod_dev_cluster) up
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The cluster {{ $labels.synod_dev_cluster }} in {{ $labels.namespace }} works, but Prometheus has no target for its members."
          runbook_url: docs/operate/alerts.md#synodmembersnotscraped
      - alert: SynodMemberDown
        expr: |-
          up{synod_dev_cluster!=""} == 0
          unless on (namespace, synod_dev_cluster) synod:cluster_hibernating
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot reach {{ $labels.namespace }}/{{ $labels.pod }}."
          runbook_url: docs/operate/alerts.md#synodmemberdown
      - alert: SynodVoterMissing
        expr: |-
          count by (namespace, synod_dev_cluster) (synod_member_voters{synod_dev_set="voter"})
          < max by (namespace, synod_dev_cluster) (synod_member_voters)
          unless on (namespace, synod_dev_cluster) synod:cluster_hibernating
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A voter of {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} does not run."
          runbook_url: docs/operate/alerts.md#synodvotermissing
      - alert: SynodMemberNotReady
        expr: |-
          synod_member_ready == 0
          unless on (namespace, synod_dev_cluster) synod:cluster_hibernating
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.namespace }}/{{ $labels.pod }} is not ready."
          runbook_url: docs/operate/alerts.md#synodmembernotready
      - alert: SynodDiskFull
        expr: synod_disk_full == 1 or synod_snapshot_failing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A volume is full, as {{ $labels.namespace }}/{{ $labels.pod }} reports. Writes are or will be refused."
          runbook_url: docs/operate/alerts.md#synoddiskfull
      # With several namespaces, the first writes are refused at 66 %.
      - alert: SynodStateNearlyFull
        expr: |-
          synod_state_bytes / synod_state_bytes_max > 0.6
          or synod_state_memory_bytes / synod_state_memory_bytes_max > 0.6
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The state of {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} is {{ $value | humanizePercentage }} full. Writes can be refused from 66 %."
          runbook_url: docs/operate/alerts.md#synodstatenearlyfull
      - alert: SynodSlowDisk
        expr: synod_wal_sync_seconds_max > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Syncing the log of {{ $labels.namespace }}/{{ $labels.pod }} takes up to {{ $value | humanizeDuration }}. Give it a faster volume."
          runbook_url: docs/operate/alerts.md#synodslowdisk
      - alert: SynodDiskHung
        expr: synod_wal_sync_unfinished_seconds > 10
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.namespace }}/{{ $labels.pod }} has not finished a sync for {{ $value | humanizeDuration }}. Check its volume and its node."
          runbook_url: docs/operate/alerts.md#synoddiskhung
      - alert: SynodMemberStarved
        expr: synod_loop_lateness_seconds > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The work of {{ $labels.namespace }}/{{ $labels.pod }} starts {{ $value | humanizeDuration }} late. Remove its CPU limit, or raise its CPU request."
          runbook_url: docs/operate/alerts.md#synodmemberstarved
      - alert: SynodAgentNotConnected
        expr: |-
          synod_agent_connected == 0
          unless on (namespace, synod_dev_agent_of)
          label_replace(synod:cluster_hibernating, "synod_dev_agent_of", "$1", "synod_dev_cluster", "(.+)")
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The agent in {{ $labels.namespace }}/{{ $labels.pod }} reaches no member that is ready."
          runbook_url: docs/operate/alerts.md#synodagentnotconnected
      - alert: SynodPodUnserved
        expr: max by (namespace, reason) (label_replace(coordination_pods_unserved, "namespace", "$1", "pod_namespace", "(.+)")) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Pods in {{ $labels.namespace }} ask for Synod, but cannot use it: {{ $labels.reason }}."
          runbook_url: docs/operate/alerts.md#synodpodunserved
      - alert: SynodCertificateExpiring
        expr: |-
          synod_certificate_end_timestamp_seconds - time() < clamp_max(
            (synod_certificate_end_timestamp_seconds - synod_certificate_start_timestamp_seconds) / 6, 14 * 86400)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.namespace }}/{{ $labels.pod }} was not renewed, and expires soon."
          runbook_url: docs/operate/alerts.md#synodcertificateexpiring
      - alert: SynodBackupStale
        expr: |-
          max by (namespace, synod_dev_cluster) (label_replace(
            coordinationcluster_condition{type="BackupFresh"},
            "namespace", "$1", "cluster_namespace", "(.+)")) == 0
          unless on (namespace, synod_dev_cluster) synod:cluster_hibernating
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The last backup of {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} failed, or is too old."
          runbook_url: docs/operate/alerts.md#synodbackupstale
      - alert: SynodClusterStalled
        expr: |-
          max by (namespace, synod_dev_cluster) (label_replace(
            coordinationcluster_condition{type="Stalled"},
            "namespace", "$1", "cluster_namespace", "(.+)")) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The operator cannot apply the spec of {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} without you."
          runbook_url: docs/operate/alerts.md#synodclusterstalled
      - alert: SynodNotFaultTolerant
        expr: |-
          max by (namespace, synod_dev_cluster) (label_replace(
            coordinationcluster_condition{type="FaultTolerant", reason!="SingleVoter"},
            "namespace", "$1", "cluster_namespace", "(.+)")) == 0
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "One node or zone has a majority of the voters of {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }}."
          runbook_url: docs/operate/alerts.md#synodnotfaulttolerant
      # The chart replaces the threshold with the value prometheusRule.lockAgeSecondsMax.
      - alert: SynodLockHeldTooLong
        expr: max by (namespace, synod_dev_cluster, client) (synod_locks_oldest_grant_seconds) > 3600
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The client {{ $labels.client }} has held a lock of {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} for {{ $value | humanizeDuration }}."
          runbook_url: docs/operate/alerts.md#synodlockheldtoolong
      - alert: SynodJobFailed
        expr: max by (namespace, synod_dev_cluster, client) (synod_jobs{state="failed"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The last run of a job of the client {{ $labels.client }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} has failed."
          runbook_url: docs/operate/alerts.md#synodjobfailed
      - alert: SynodJobLost
        expr: max by (namespace, synod_dev_cluster, client) (synod_jobs{state="lost"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The last run of a job of the client {{ $labels.client }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} was interrupted."
          runbook_url: docs/operate/alerts.md#synodjoblost
      - alert: SynodJobOverdue
        expr: max by (namespace, synod_dev_cluster, client, state) (synod_jobs{state=~"overdue|missed|ahead|invalid|uncounted"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A job of the client {{ $labels.client }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} may not run on time: it is {{ $labels.state }}."
          runbook_url: docs/operate/alerts.md#synodjoboverdue
