# The alert rules of Synod. Prometheus reads this file as it is, and the chart puts it into a PrometheusRule.
# The rules need the labels that the PodMonitors of the chart add.
# The chart also replaces the namespace and the name of the operator with those of its release.
groups:
  - name: synod
    rules:
      # Clusters whose pods are stopping, stopped or starting because of spec.hibernate, or are deleted with their namespace.
      - record: synod:cluster_hibernating
        expr: |-
          max by (namespace, synod_dev_cluster) (label_replace(
            coordinationcluster_condition{type="Hibernated", reason=~"Hibernating|Hibernated|Waking"}
            or coordinationcluster_condition{reason="NamespaceTerminating"},
            "namespace", "$1", "cluster_namespace", "(.+)"))
      # Teams in other namespaces keep their alerts if the namespace of their cluster is deleted.
      - record: synod:agents_hibernating
        expr: |-
          label_replace(synod:cluster_hibernating, "synod_dev_agent_of", "$1", "synod_dev_cluster", "(.+)")
          or group by (namespace, synod_dev_agent_of) (label_replace(
            coordinationbinding_cluster and on (cluster_namespace, synod_dev_cluster)
              coordinationcluster_condition{type="Hibernated", reason=~"Hibernating|Hibernated|Waking"},
            "namespace", "$1", "pod_namespace", "(.+)"))
      # Clusters of this release that should have members. Without an active operator, the rule keeps its last result.
      - record: synod:cluster_expected
        expr: |-
          group by (namespace, cluster_namespace, synod_dev_cluster) (
            coordinationcluster_available{namespace="synod-system", pod=~"synod-operator.+"}
            or (synod:cluster_expected{namespace="synod-system", operator="synod-operator"}
              unless on () coordination_operator_active{namespace="synod-system", pod=~"synod-operator.+"} == 1))
        labels: {operator: "synod-operator"}
      # Each job that the leader names, and a series without a name for the further jobs of a client.
      - record: synod:job_state
        expr: |-
          max by (namespace, synod_dev_cluster, team, client, state, job_namespace, job_name) (synod_job_state)
          or max by (namespace, synod_dev_cluster, team, client, state) (
            synod_jobs > 0 unless synod_jobs <= count without (job_namespace, job_name) (synod_job_state))
      - alert: SynodNoOperator
        expr: |-
          label_replace(absent(coordination_operator_active{namespace="synod-system", pod=~"synod-operator.+"} == 1),
            "namespace", "synod-system", "", "")
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No pod of {{ $labels.namespace }}/synod-operator is active. New pods with an agent may be refused, the leader's label does not move, and jobs and groups raise no alerts."
          runbook_url: docs/operate/alerts.md#synodnooperator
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
            (coordinationcluster_available or synod:cluster_expected)
            unless on (cluster_namespace, synod_dev_cluster) coordinationcluster_available == 1,
            "namespace", "$1", "cluster_namespace", "(.+)"))
          unless max by (namespace, synod_dev_cluster) (synod_member_voters)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} has no quorum, and Prometheus reaches no member."
          runbook_url: docs/operate/alerts.md#synodnomember
      # The pod with the label must lead, or have a route to a pod that leads, or campaign itself without a gate.
      # The first lines leave out pods that are stopping, and pods that Prometheus may not reach at all.
      - alert: SynodServiceWithoutLeader
        expr: |-
          group by (namespace, synod_dev_agent_of, synod_dev_election) (
            up{synod_dev_election!=""} unless on (namespace, pod) synod_agent_stopping == 1)
          and on (namespace, synod_dev_agent_of, synod_dev_election) max_over_time(up{synod_dev_election!=""}[6h]) == 1
          unless on (namespace, synod_dev_agent_of, synod_dev_election) (
            synod_gate_leading{synod_dev_leader="true"} == 1
            or (synod_route_timeouts_total{synod_dev_leader="true"}
              and on (namespace, synod_dev_agent_of, synod_dev_election) synod_gate_leading == 1)
            or (synod_agent_connected{synod_dev_leader="true"} == 1 unless synod_gate_leading))
          unless on (namespace, synod_dev_agent_of) synod:agents_hibernating
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The Service for the election {{ $labels.synod_dev_election }} in {{ $labels.namespace }} has no leader."
          runbook_url: docs/operate/alerts.md#synodservicewithoutleader
      - alert: SynodRouteFailing
        expr: |-
          sum by (namespace, synod_dev_agent_of, synod_dev_election) (rate(synod_route_timeouts_total[2m])) > 0
          unless on (namespace, synod_dev_agent_of) synod:agents_hibernating
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "Clients of the election {{ $labels.synod_dev_election }} in {{ $labels.namespace }} are reset, because they reach no leader."
          runbook_url: docs/operate/alerts.md#synodroutefailing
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
      # The series with names come through the operator. Without them, the alerts of jobs, groups and pods stay silent.
      # Only the active operator reports conditions, so this alert does not repeat SynodNoOperator.
      - alert: SynodNamesNotScraped
        expr: |-
          group by (namespace, synod_dev_cluster) (synod_member_voters unless on (namespace, pod) synod_jobs)
          and on (namespace, synod_dev_cluster)
            label_replace(coordinationcluster_condition, "namespace", "$1", "cluster_namespace", "(.+)")
          unless on (namespace, synod_dev_cluster) synod:cluster_hibernating
          or group by (namespace) (
            coordination_operator_active == 1 unless on (namespace, pod) coordination_operator_names)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus lacks the metrics with names of {{ if $labels.synod_dev_cluster }}{{ $labels.namespace }}/{{ $labels.synod_dev_cluster }}{{ else }}the operator in {{ $labels.namespace }}{{ end }}, so the alerts of applications cannot fire."
          runbook_url: docs/operate/alerts.md#synodnamesnotscraped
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
      # With several namespaces, the first writes are refused at 66 %, or at 77 % with the unused shares of teams.
      # Data takes three quarters of its memory.
      - alert: SynodStateNearlyFull
        expr: |-
          synod_state_bytes / synod_state_bytes_max > 0.6
          or synod_state_memory_bytes / synod_state_memory_bytes_max > 0.6
          or (synod_state_bytes + synod_state_memory_bytes_kept * 0.75) / synod_state_bytes_max > 0.7
          or (synod_state_memory_bytes + synod_state_memory_bytes_kept) / synod_state_memory_bytes_max > 0.7
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The state of {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} is {{ $value | humanizePercentage }} full or kept for teams. Writes can soon be refused."
          runbook_url: docs/operate/alerts.md#synodstatenearlyfull
      # The voters accept as many agents as fit into all of them but one.
      - alert: SynodAgentsNearlyFull
        expr: |-
          sum by (namespace, synod_dev_cluster) (synod_member_agents{synod_dev_set="voter"})
          / min by (namespace, synod_dev_cluster) (synod_member_agents_max{synod_dev_set="voter"})
          / clamp_min(max by (namespace, synod_dev_cluster) (synod_member_voters) - 1, 1) > 0.8
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} has {{ $value | humanizePercentage }} of the agents that it can serve when a voter fails. At 100 %, new agents are refused."
          runbook_url: docs/operate/alerts.md#synodagentsnearlyfull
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
      - alert: SynodAgentDown
        expr: |-
          up{synod_dev_agent_of!=""} == 0
          unless on (namespace, synod_dev_agent_of) synod:agents_hibernating
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot reach the agent in {{ $labels.namespace }}/{{ $labels.pod }}."
          runbook_url: docs/operate/alerts.md#synodagentdown
      - alert: SynodAgentNotConnected
        expr: |-
          synod_agent_connected == 0
          unless on (namespace, synod_dev_agent_of) synod:agents_hibernating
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
      - alert: SynodPodsRefused
        expr: |-
          max by (namespace, workload) (label_replace(
            coordination_pods_refused_seconds > 120, "namespace", "$1", "pod_namespace", "(.+)"))
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "Synod refuses the new pods of {{ $labels.namespace }}/{{ $labels.workload }}."
          runbook_url: docs/operate/alerts.md#synodpodsrefused
      - alert: SynodWebhookOverloaded
        expr: sum by (namespace) (increase(synod_operator_reviews_dropped_total{decides="true"}[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "The operator in {{ $labels.namespace }} is overloaded, and has refused new pods with an agent."
          runbook_url: docs/operate/alerts.md#synodwebhookoverloaded
      - alert: SynodOperatorFull
        expr: max by (namespace, cache) (synod_operator_cache_full) == 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "The operator in {{ $labels.namespace }} lacks the memory for all {{ $labels.cache }}, and ignores new ones."
          runbook_url: docs/operate/alerts.md#synodoperatorfull
      - alert: SynodOperatorStale
        expr: max by (namespace) (synod_operator_cache_stale) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The operator in {{ $labels.namespace }} gets no changes from the API server."
          runbook_url: docs/operate/alerts.md#synodoperatorstale
      # Only the API server knows that its calls do not arrive. A ReplicaSet pauses for up to 1,000 s.
      - alert: SynodWebhookUnreachable
        expr: |-
          sum by (name) (increase(
            apiserver_admission_webhook_rejection_count{name="inject.synod.dev", error_type="calling_webhook_error"}[5m])) > 2
          or sum by (name) (increase(
            apiserver_admission_webhook_rejection_count{name="inject.synod.dev", error_type="calling_webhook_error"}[19m])) > 0
            and on (name) ALERTS{alertname="SynodWebhookUnreachable", alertstate="firing"}
        for: 1m
        labels: {severity: warning, namespace: "synod-system"}
        annotations:
          summary: "The API server cannot call the webhook {{ $labels.name }}, and refuses new pods with an agent."
          runbook_url: docs/operate/alerts.md#synodwebhookunreachable
      - alert: SynodCallsRefused
        expr: |-
          sum by (namespace, synod_dev_cluster, client, code) (rate(
            synod_calls_refused_total{synod_dev_cluster!="", code=~"PERMISSION_DENIED|UNAUTHENTICATED|RESOURCE_EXHAUSTED"}[2m])) > 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} keeps refusing calls of the client {{ $labels.client }} with {{ $labels.code }}."
          runbook_url: docs/operate/alerts.md#synodcallsrefused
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
      - alert: SynodMajorityOnOneNode
        expr: |-
          max by (namespace, synod_dev_cluster) (label_replace(
            coordinationcluster_condition{type="FaultTolerant", reason="NodeHasMajority"},
            "namespace", "$1", "cluster_namespace", "(.+)")) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One node has a majority of the voters of {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }}."
          runbook_url: docs/operate/alerts.md#synodmajorityononenode
      - alert: SynodNotFaultTolerant
        expr: |-
          max by (namespace, synod_dev_cluster) (label_replace(
            coordinationcluster_condition{type="FaultTolerant", reason="ZoneHasMajority"}
            and ignoring (type, reason) coordinationcluster_zones > 1,
            "namespace", "$1", "cluster_namespace", "(.+)")) == 0
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} runs in several zones, but one has a majority of the voters."
          runbook_url: docs/operate/alerts.md#synodnotfaulttolerant
      # The chart replaces the threshold with the value prometheusRule.lockAgeSecondsMax.
      - alert: SynodLockHeldTooLong
        expr: max by (namespace, synod_dev_cluster, client) (synod_locks_oldest_grant_seconds) > 3600
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The client {{ $labels.client }} has held a lock of {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} for {{ $value | humanizeDuration }}."
          runbook_url: docs/operate/alerts.md#synodlockheldtoolong
      - alert: SynodWorkStuck
        expr: max by (namespace, synod_dev_cluster, team, kind, work_namespace, work_name) (synod_work_stuck) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ if $labels.work_name }}The {{ $labels.kind }}{{ if eq $labels.kind `shard` }} of the group{{ end }} {{ $labels.work_namespace }}/{{ $labels.work_name }}{{ else }}A lock{{ end }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} is blocked by work that was told to stop, but still runs."
          runbook_url: docs/operate/alerts.md#synodworkstuck
      - alert: SynodJobFailed
        expr: synod:job_state{state="failed"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ if $labels.job_name }}The job {{ $labels.job_namespace }}/{{ $labels.job_name }}{{ else }}A job{{ end }} of the client {{ $labels.client }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} has a planned time that failed."
          runbook_url: docs/operate/alerts.md#synodjobfailed
      - alert: SynodJobLost
        expr: synod:job_state{state="lost"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ if $labels.job_name }}The job {{ $labels.job_namespace }}/{{ $labels.job_name }}{{ else }}A job{{ end }} of the client {{ $labels.client }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} has a planned time whose run was interrupted."
          runbook_url: docs/operate/alerts.md#synodjoblost
      - alert: SynodJobNotStopping
        expr: max by (namespace, synod_dev_cluster, team, job_namespace, job_name) (synod_job_stopping)
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "A run of the job {{ $labels.job_namespace }}/{{ $labels.job_name }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} was asked to stop, but still holds its lock."
          runbook_url: docs/operate/alerts.md#synodjobnotstopping
      - alert: SynodJobOverdue
        expr: synod:job_state{state=~"overdue|missed|ahead|invalid"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ if $labels.job_name }}The job {{ $labels.job_namespace }}/{{ $labels.job_name }}{{ else }}A job{{ end }} of the client {{ $labels.client }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} may not run on time: it is {{ $labels.state }}."
          runbook_url: docs/operate/alerts.md#synodjoboverdue
      - alert: SynodShardUnowned
        expr: |-
          max by (namespace, synod_dev_cluster, team, group_namespace, group_name) (
            synod_group_shards{state=~"unclaimed|resharding|starting"}) > 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ if $labels.group_name }}The group {{ $labels.group_namespace }}/{{ $labels.group_name }}{{ else }}A group{{ end }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} has shards that nobody runs, although a replica could."
          runbook_url: docs/operate/alerts.md#synodshardunowned
      - alert: SynodShardUnserved
        expr: max by (namespace, synod_dev_cluster, team, group_namespace, group_name) (synod_group_unserved_shards) > 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ if $labels.group_name }}The group {{ $labels.group_namespace }}/{{ $labels.group_name }}{{ else }}A group{{ end }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} has shards that nobody runs, because no replica may take them."
          runbook_url: docs/operate/alerts.md#synodshardunserved
      # Only a group with replicas has the state "running". Its series also end without a leader, when the operator
      # does not pass on the series of the leader, and when it loses its name. A paused group needs no replicas.
      - alert: SynodGroupGone
        expr: |-
          max by (namespace, synod_dev_cluster, team, group_namespace, group_name) (
            max_over_time(synod_group_shards{group_name!="", state="running"}[1h]))
          unless on (namespace, synod_dev_cluster, group_namespace, group_name) (synod_group_replicas > 0)
          unless on (namespace, synod_dev_cluster, group_namespace, group_name) (
            synod_group_shards{state="paused"} unless ignoring (state) synod_group_shards{state!="paused"})
          and on (namespace, synod_dev_cluster) (synod_groups and on (namespace, pod) synod_jobs)
          unless on (namespace, synod_dev_cluster) synod_group_replicas{group_name=""}
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "The group {{ $labels.group_namespace }}/{{ $labels.group_name }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} has lost all its replicas, so nobody runs its shards."
          runbook_url: docs/operate/alerts.md#synodgroupgone
      # One failure is shown for a minute. The range covers the time in which a shard tries another replica.
      - alert: SynodShardFailing
        expr: |-
          max by (namespace, synod_dev_cluster, team, group_namespace, group_name) (
            max_over_time(synod_group_shards{state="failing"}[90s])) > 0
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "{{ if $labels.group_name }}The group {{ $labels.group_namespace }}/{{ $labels.group_name }}{{ else }}A group{{ end }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} has shards whose work keeps failing."
          runbook_url: docs/operate/alerts.md#synodshardfailing
      # Two nodes that fail in a row are shown for about 35 s. The range covers the moves between replicas.
      - alert: SynodShardCrashing
        expr: |-
          min by (namespace, synod_dev_cluster, team, group_namespace, group_name) (
            last_over_time(synod_group_crashing_shard[1m]))
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ if $labels.group_name }}Shard {{ $value }} of the group {{ $labels.group_namespace }}/{{ $labels.group_name }}{{ else }}A shard{{ end }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} ends each process that runs it."
          runbook_url: docs/operate/alerts.md#synodshardcrashing
      - alert: SynodShardStuck
        expr: |-
          max by (namespace, synod_dev_cluster, team, group_namespace, group_name) (
            synod_group_shards{state="stuck"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ if $labels.group_name }}The group {{ $labels.group_namespace }}/{{ $labels.group_name }}{{ else }}A group{{ end }} in {{ $labels.namespace }}/{{ $labels.synod_dev_cluster }} has shards whose work ignores the signal for a move."
          runbook_url: docs/operate/alerts.md#synodshardstuck
