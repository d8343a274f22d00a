# For each alert: series with which it fires, and series with which it stays silent. AlertsTest runs them with promtool.
# A value is constant, or has promtool's notation with a step of a minute. Words in capitals stand for the labels of
# targets. No alert fires at any time in a case under "healthy".
healthy:
  # One zone, and a rollout in which the operator, an agent and the leader are away for a minute.
  - - 'coordination_operator_active{ACTIVE} 1 0 1x40'
    - 'coordination_operator_names{ACTIVE} 1'
    - 'coordinationcluster_available{OPERATOR} 1 stale 1x40'
    - 'coordinationcluster_condition{OPERATOR, type="FaultTolerant", reason="ZoneHasMajority"} 0'
    - 'coordinationcluster_zones{OPERATOR} 1'
    - 'up{MEMBER} 1 0 1x40'
    - 'synod_member_voters{MEMBER} 1 stale 1x40'
    - 'synod_jobs{MEMBER, client="other", state="uncounted"} 0 stale _ 0x40'
    - 'up{LABELLED} 1 0 1x40'
    - 'synod_gate_leading{LABELLED} 1 stale 1x40'
  # A hibernation.
  - - 'coordination_operator_active{ACTIVE} 1'
    - 'coordination_operator_names{ACTIVE} 1'
    - 'coordinationcluster_available{OPERATOR} 1 stale'
    - 'coordinationcluster_condition{OPERATOR, type="Hibernated", reason="Hibernated"} _ 1x40'
    - 'up{LABELLED} 1'
    - 'synod_agent_connected{LABELLED} 0'
    - 'synod_gate_leading{LABELLED} 0'
    - 'synod_route_timeouts_total{LABELLED} 0+5x40'
  # The same through a binding.
  - - 'coordination_operator_active{ACTIVE} 1'
    - 'coordination_operator_names{ACTIVE} 1'
    - 'coordinationcluster_condition{cluster_namespace="platform", synod_dev_cluster="shared", type="Hibernated", reason="Hibernated"} 1'
    - 'coordinationbinding_cluster{cluster_namespace="platform", synod_dev_cluster="shared", pod_namespace="shop", synod_dev_agent_of="orders"} 1'
    - 'up{LABELLED} 1'
    - 'synod_agent_connected{LABELLED} 0'
    - 'synod_route_timeouts_total{LABELLED} 0+5x40'
  # A namespace is deleted with its cluster. A member beside a slow application ends last.
  - - 'coordination_operator_active{ACTIVE} 1'
    - 'coordination_operator_names{ACTIVE} 1'
    - 'coordinationcluster_available{OPERATOR} 1 0 stale'
    - 'coordinationcluster_condition{OPERATOR, type="Ready", reason="NamespaceTerminating"} _x2 0x40'
    - 'synod_member_has_leader{MEMBER} 1 1 0x9 stale'
    - 'up{LABELLED} 1'
    - 'synod_agent_connected{LABELLED} 1 0x40'
  # The namespace of a team is deleted, and a pod finishes a long run.
  - - 'coordination_operator_active{ACTIVE} 1'
    - 'coordination_operator_names{ACTIVE} 1'
    - 'up{LABELLED} 1'
    - 'synod_gate_leading{LABELLED} 1 0x40'
    - 'synod_agent_stopping{LABELLED} 0 1x40'
  # A cluster is deleted with its applications.
  - - 'coordination_operator_active{ACTIVE} 1'
    - 'coordination_operator_names{ACTIVE} 1'
    - 'coordinationcluster_available{OPERATOR} 1 stale'
    - 'synod_member_voters{MEMBER} 1 stale'
    - 'up{LABELLED} 1 stale'
SynodNoOperator:
  fires:
    - []
    - ['coordination_operator_active{ACTIVE} 0', 'coordination_operator_active{namespace="other", pod="synod-operator-0"} 1']
  silent:
    - ['coordination_operator_active{ACTIVE} 1']
SynodNoLeader:
  fires:
    - ['synod_member_has_leader{MEMBER} 0', 'synod_member_has_leader{PEER} 0']
  silent:
    - ['synod_member_has_leader{MEMBER} 0', 'synod_member_has_leader{PEER} 1']
    - ['synod_member_has_leader{MEMBER} 0', 'coordinationcluster_condition{OPERATOR, type="Hibernated", reason="Waking"} 0']
SynodNoMember:
  fires:
    - ['coordinationcluster_available{OPERATOR} 0']
    # The operator is gone too.
    - ['coordinationcluster_available{OPERATOR} 1 stale', 'synod_member_voters{MEMBER} 3 stale']
  silent:
    - ['coordinationcluster_available{OPERATOR} 1 stale', 'synod_member_voters{MEMBER} 3']
    # Only the rules of its own release remember a cluster.
    - ['coordinationcluster_available{namespace="synod-system", pod="other-operator-0", cluster_namespace="shop", synod_dev_cluster="orders"} 1 stale']
    # The cluster was deleted before the operator failed, or while it was away.
    - ['coordinationcluster_available{OPERATOR} 1 stale', 'coordination_operator_active{ACTIVE} 1 1 stale']
    - ['coordinationcluster_available{OPERATOR} 1 stale', 'coordination_operator_active{ACTIVE} 1 0 1x40']
    - ['coordinationcluster_available{OPERATOR} 1']
    - ['coordinationcluster_available{OPERATOR} 0', 'synod_member_voters{MEMBER} 3']
SynodServiceWithoutLeader:
  fires:
    - ['up{LABELLED} 1', 'synod_gate_leading{LABELLED} 0', 'synod_route_timeouts_total{LABELLED} 0', 'synod_agent_connected{LABELLED} 1']
    # No pod has the label, or a standby without a route has it.
    - ['up{CANDIDATE} 1', 'synod_gate_leading{CANDIDATE} 1', 'synod_route_timeouts_total{CANDIDATE} 0']
    - ['up{CANDIDATE} 1', 'synod_gate_leading{CANDIDATE} 1', 'synod_gate_leading{LABELLED} 0']
    - ['up{LABELLED} 1 0x40']
    - ['up{LABELLED} 1', 'synod_agent_connected{LABELLED} 0']
    # The leader is stopping, and no other pod takes over.
    - ['up{LABELLED} 1', 'synod_agent_stopping{LABELLED} 1', 'up{namespace="shop", synod_dev_agent_of="orders", synod_dev_election="web", pod="app-1"} 1']
    # The namespace of a shared cluster is deleted, but not that of the team.
    - - 'up{LABELLED} 1'
      - 'coordinationcluster_condition{cluster_namespace="platform", synod_dev_cluster="shared", type="Ready", reason="NamespaceTerminating"} 0'
      - 'coordinationbinding_cluster{cluster_namespace="platform", synod_dev_cluster="shared", pod_namespace="shop", synod_dev_agent_of="orders"} 1'
  silent:
    - ['up{LABELLED} 1', 'synod_gate_leading{LABELLED} 1', 'synod_gate_leading{CANDIDATE} 0']
    - ['up{LABELLED} 1', 'synod_gate_leading{LABELLED} 0', 'synod_route_timeouts_total{LABELLED} 0', 'synod_gate_leading{CANDIDATE} 1']
    - ['up{LABELLED} 1', 'synod_agent_connected{LABELLED} 1']
    - ['up{LABELLED} 0', 'up{AGENT} 1']
SynodRouteFailing:
  fires:
    - ['synod_route_timeouts_total{CANDIDATE} 0+1x40']
  silent:
    - ['synod_route_timeouts_total{CANDIDATE} 0 0 50x40']
SynodMembersNotScraped:
  fires:
    - ['coordinationcluster_available{OPERATOR} 1', 'up{namespace="synod-system"} 1', 'up{AGENT} 1']
    # Only a cluster with the same name in another namespace is scraped.
    - ['coordinationcluster_available{OPERATOR} 1', 'up{namespace="test", synod_dev_cluster="orders"} 1']
  silent:
    - ['coordinationcluster_available{OPERATOR} 1', 'up{MEMBER} 1']
    # SynodMemberDown and SynodNoMember report these two.
    - ['coordinationcluster_available{OPERATOR} 1', 'up{MEMBER} 0']
    - ['coordinationcluster_available{OPERATOR} 0']
    - ['coordinationcluster_condition{OPERATOR, type="Hibernated", reason="Hibernated"} 1']
SynodNamesNotScraped:
  fires:
    - ['coordinationcluster_condition{OPERATOR, type="Ready"} 1', 'synod_member_voters{MEMBER} 3']
    - ['coordinationcluster_condition{OPERATOR, type="Ready"} 1', 'synod_member_voters{MEMBER} 3', 'synod_member_voters{PEER} 3', 'synod_jobs{PEER} 0']
    - ['coordination_operator_active{namespace="shop", pod="synod-operator-0"} 1']
  silent:
    - ['coordinationcluster_condition{OPERATOR, type="Ready"} 1', 'synod_member_voters{MEMBER} 3', 'synod_jobs{MEMBER} 0', 'coordination_operator_active{ACTIVE} 1', 'coordination_operator_names{ACTIVE} 1']
    # Another pod of the operator takes over.
    - ['coordinationcluster_condition{OPERATOR, type="Ready"} 1', 'synod_member_voters{MEMBER} 3', 'synod_jobs{MEMBER} 0 stale _ 0x40']
    # SynodNoOperator reports this.
    - ['synod_member_voters{MEMBER} 3']
SynodMemberDown:
  fires:
    - ['up{MEMBER} 0', 'coordinationcluster_condition{OPERATOR, type="Hibernated", reason="NotRequested"} 0']
  silent:
    - ['up{MEMBER} 1', 'up{AGENT} 0']
    - ['up{MEMBER} 0', 'coordinationcluster_condition{OPERATOR, type="Hibernated", reason="Hibernating"} 0']
SynodVoterMissing:
  fires:
    - ['synod_member_voters{MEMBER} 3', 'synod_member_voters{PEER} 3']
  silent:
    - ['synod_member_voters{MEMBER} 1']
    - ['synod_member_voters{MEMBER} 3', 'coordinationcluster_condition{OPERATOR, type="Hibernated", reason="Waking"} 0']
SynodMemberNotReady:
  fires:
    - ['synod_member_ready{MEMBER} 0']
  silent:
    - ['synod_member_ready{MEMBER} 1']
    - ['synod_member_ready{MEMBER} 0', 'coordinationcluster_condition{OPERATOR, type="Hibernated", reason="Waking"} 0']
SynodDiskFull:
  fires:
    - ['synod_disk_full{MEMBER} 1']
    - ['synod_disk_full{MEMBER} 0', 'synod_snapshot_failing{MEMBER} 1']
  silent:
    - ['synod_disk_full{MEMBER} 0']
SynodStateNearlyFull:
  fires:
    - ['synod_state_bytes{MEMBER} 61', 'synod_state_bytes_max{MEMBER} 100']
    - ['synod_state_memory_bytes{MEMBER} 61', 'synod_state_memory_bytes_max{MEMBER} 100']
    - ['synod_state_bytes{MEMBER} 41', 'synod_state_memory_bytes_kept{MEMBER} 40', 'synod_state_bytes_max{MEMBER} 100']
    - ['synod_state_memory_bytes{MEMBER} 41', 'synod_state_memory_bytes_kept{MEMBER} 30',
       'synod_state_memory_bytes_max{MEMBER} 100']
  silent:
    - ['synod_state_bytes{MEMBER} 39', 'synod_state_memory_bytes_kept{MEMBER} 40', 'synod_state_bytes_max{MEMBER} 100']
    - ['synod_state_bytes{MEMBER} 59', 'synod_state_bytes_max{MEMBER} 100']
    - ['synod_state_memory_bytes{MEMBER} 59', 'synod_state_memory_bytes_max{MEMBER} 100']
SynodAgentsNearlyFull:
  fires:
    - ['synod_member_voters{MEMBER} 3', 'synod_member_agents{MEMBER} 81', 'synod_member_agents_max{MEMBER} 100',
       'synod_member_agents{PEER} 81', 'synod_member_agents_max{PEER} 100']
    - ['synod_member_voters{MEMBER} 1', 'synod_member_agents{MEMBER} 81', 'synod_member_agents_max{MEMBER} 100']
    # The lowest limit counts.
    - ['synod_member_voters{MEMBER} 3', 'synod_member_agents{MEMBER} 81', 'synod_member_agents_max{MEMBER} 100',
       'synod_member_agents{PEER} 81', 'synod_member_agents_max{PEER} 300']
  silent:
    - ['synod_member_voters{MEMBER} 3', 'synod_member_agents{MEMBER} 100', 'synod_member_agents_max{MEMBER} 100',
       'synod_member_agents{PEER} 59', 'synod_member_agents_max{PEER} 100']
    - ['synod_member_voters{MEMBER} 5', 'synod_member_agents{MEMBER} 100', 'synod_member_agents_max{MEMBER} 100',
       'synod_member_agents{PEER} 100', 'synod_member_agents_max{PEER} 100']
    - ['synod_member_voters{MEMBER} 1', 'synod_member_agents{MEMBER} 79', 'synod_member_agents_max{MEMBER} 100']
SynodSlowDisk:
  fires:
    - ['synod_wal_sync_seconds_max{MEMBER} 0.6']
  silent:
    - ['synod_wal_sync_seconds_max{MEMBER} 0.4']
SynodDiskHung:
  fires:
    # A sync that never ends leaves the maximum of the finished ones at 0.
    - ['synod_wal_sync_unfinished_seconds{MEMBER} 11', 'synod_wal_sync_seconds_max{MEMBER} 0']
  silent:
    - ['synod_wal_sync_unfinished_seconds{MEMBER} 5']
SynodMemberStarved:
  fires:
    - ['synod_loop_lateness_seconds{MEMBER} 0.08']
  silent:
    - ['synod_loop_lateness_seconds{MEMBER} 0.01']
SynodAgentDown:
  fires:
    - ['up{AGENT} 0']
  silent:
    - ['up{AGENT} 1', 'up{MEMBER} 0']
SynodAgentNotConnected:
  fires:
    - ['synod_agent_connected{AGENT} 0']
    # A cluster with the same name hibernates in another namespace.
    - - 'synod_agent_connected{AGENT} 0'
      - 'coordinationbinding_cluster{OPERATOR, pod_namespace="shop", synod_dev_agent_of="orders"} 1'
      - 'coordinationcluster_condition{cluster_namespace="test", synod_dev_cluster="orders", type="Hibernated", reason="Hibernated"} 1'
  silent:
    - ['synod_agent_connected{AGENT} 1']
    - ['synod_agent_connected{AGENT} 0', 'coordinationcluster_condition{OPERATOR, type="Hibernated", reason="Hibernated"} 1']
SynodPodUnserved:
  fires:
    - ['coordination_pods_unserved{pod_namespace="shop", reason="AgentMissing"} 2']
  silent:
    - ['synod_agent_connected{AGENT} 1']
SynodPodsRefused:
  fires:
    # A ReplicaSet doubles its pauses.
    - ['coordination_pods_refused_seconds{ACTIVE, pod_namespace="shop", workload="web"} 0 41 82 164x40']
  silent:
    - ['coordination_pods_refused_seconds{ACTIVE, pod_namespace="shop", workload="web"} 82']
SynodWebhookOverloaded:
  fires:
    - ['synod_operator_reviews_dropped_total{ACTIVE, decides="true"} 0 0 0 0 7 7 7 7 9x40']
  silent:
    - ['synod_operator_reviews_dropped_total{ACTIVE, decides="true"} 7']
    - ['synod_operator_reviews_dropped_total{ACTIVE, decides="false"} 0+50x40']
SynodOperatorFull:
  fires:
    - ['synod_operator_cache_full{ACTIVE, cache="bindings"} 1']
  silent:
    # Somebody has deleted the objects, and the next list finds that out.
    - ['synod_operator_cache_full{ACTIVE, cache="bindings"} 1 1 0x40']
SynodOperatorStale:
  fires:
    - ['synod_operator_cache_stale{ACTIVE, cache="candidates"} 1']
  silent:
    # An API server that has just started fills its own cache.
    - ['synod_operator_cache_stale{ACTIVE, cache="candidates"} 1 1 0x40']
SynodWebhookUnreachable:
  fires:
    # The pauses of a ReplicaSet double from 5 ms to 1,000 s.
    - ['apiserver_admission_webhook_rejection_count{name="inject.synod.dev", error_type="calling_webhook_error"} _ 14 15 16x2 17x4 18x10 19x16 20x30']
  silent:
    - ['apiserver_admission_webhook_rejection_count{name="inject.synod.dev", error_type="no_error"} 12+1x40']
    - ['apiserver_admission_webhook_rejection_count{name="inject.synod.dev", error_type="calling_webhook_error"} 12 13x40']
SynodCallsRefused:
  fires:
    - ['synod_calls_refused_total{MEMBER, client="billing", code="PERMISSION_DENIED"} 0+1x40']
  silent:
    - ['synod_calls_refused_total{MEMBER, client="billing", code="PERMISSION_DENIED"} 0 0 9x40']
    - ['synod_calls_refused_total{MEMBER, client="billing", code="ABORTED"} 0+1x40']
SynodCertificateExpiring:
  fires:
    # 13 of 90 days are left, and then 3 of 24 hours.
    - ['synod_certificate_start_timestamp_seconds{MEMBER} -6652800', 'synod_certificate_end_timestamp_seconds{MEMBER} 1123200']
    - ['synod_certificate_start_timestamp_seconds{AGENT} -75600', 'synod_certificate_end_timestamp_seconds{AGENT} 10800']
  silent:
    # 30 of 90 days are left, 8 of 24 hours, and 30 of 365 days.
    - ['synod_certificate_start_timestamp_seconds{MEMBER} -5184000', 'synod_certificate_end_timestamp_seconds{MEMBER} 2592000']
    - ['synod_certificate_start_timestamp_seconds{AGENT} -57600', 'synod_certificate_end_timestamp_seconds{AGENT} 28800']
    - ['synod_certificate_start_timestamp_seconds{MEMBER} -28944000', 'synod_certificate_end_timestamp_seconds{MEMBER} 2592000']
SynodBackupStale:
  fires:
    - ['coordinationcluster_condition{OPERATOR, type="BackupFresh"} 0']
  silent:
    - ['coordinationcluster_condition{OPERATOR, type="BackupFresh"} 1']
    - - 'coordinationcluster_condition{OPERATOR, type="BackupFresh"} 0'
      - 'coordinationcluster_condition{OPERATOR, type="Hibernated", reason="Waking"} 0'
SynodClusterStalled:
  fires:
    - ['coordinationcluster_condition{OPERATOR, type="Stalled"} 1']
  silent:
    - ['coordinationcluster_condition{OPERATOR, type="Stalled"} 0', 'coordinationcluster_condition{OPERATOR, type="Degraded"} 1']
SynodMajorityOnOneNode:
  fires:
    - ['coordinationcluster_condition{OPERATOR, type="FaultTolerant", reason="NodeHasMajority"} 0']
  silent:
    - ['coordinationcluster_condition{OPERATOR, type="FaultTolerant", reason="SingleVoter"} 0']
SynodNotFaultTolerant:
  fires:
    - ['coordinationcluster_condition{OPERATOR, type="FaultTolerant", reason="ZoneHasMajority"} 0', 'coordinationcluster_zones{OPERATOR} 2']
  silent:
    - ['coordinationcluster_condition{OPERATOR, type="FaultTolerant", reason="Spread"} 1']
    - ['coordinationcluster_condition{OPERATOR, type="FaultTolerant", reason="SingleVoter"} 0']
SynodLockHeldTooLong:
  fires:
    - ['synod_locks_oldest_grant_seconds{MEMBER, client="billing"} 3601', 'synod_locks_oldest_grant_seconds{PEER, client="billing"} 0']
  silent:
    # While the leader changes, two members may report the same grant.
    - ['synod_locks_oldest_grant_seconds{MEMBER, client="billing"} 3600', 'synod_locks_oldest_grant_seconds{PEER, client="billing"} 3600']
SynodWorkStuck:
  fires:
    - ['synod_work_stuck{MEMBER, kind="lock", work_name="export"} 1']
    - ['synod_work_stuck{MEMBER, kind="shard", work_name="orders"} 3']
    - ['synod_work_stuck{MEMBER} 20']
  silent:
    - ['synod_work_stuck{MEMBER} 0', 'synod_work_stuck{MEMBER, kind="lock", work_name="export"} 1 stale']
SynodJobFailed:
  fires:
    - ['synod_jobs{MEMBER, client="billing", state="failed"} 1', 'synod_jobs{MEMBER, client="billing", state="ok"} 7']
  silent:
    - ['synod_jobs{MEMBER, client="billing", state="ok"} 7', 'synod_jobs{MEMBER, client="billing", state="lost"} 1']
SynodJobLost:
  fires:
    - ['synod_jobs{MEMBER, client="billing", state="lost"} 1', 'synod_jobs{PEER, client="billing", state="lost"} 1']
  silent:
    - ['synod_jobs{MEMBER, client="billing", state="failed"} 1']
SynodJobNotStopping:
  fires:
    - ['synod_job_stopping{MEMBER, job_name="report"} 1']
  silent:
    - ['synod_job_stopping{MEMBER, job_name="report"} 1 1 stale']
SynodJobOverdue:
  fires:
    # All replicas are gone, so only the members have series.
    - ['synod_jobs{MEMBER, client="billing", state="overdue"} 1', 'synod_sessions_open{MEMBER, client="billing"} 0']
    - ['synod_jobs{MEMBER, client="billing", state="missed"} 1']
    - ['synod_jobs{MEMBER, client="billing", state="ahead"} 1']
    - ['synod_jobs{MEMBER, client="other", state="invalid"} 1']
  silent:
    - ['synod_jobs{MEMBER, client="billing", state="ok"} 7', 'synod_jobs{MEMBER, client="other", state="uncounted"} 0']
SynodShardUnowned:
  fires:
    - ['synod_group_shards{MEMBER, group_name="orders", state="unclaimed"} 1']
    - ['synod_group_shards{MEMBER, group_name="orders", state="resharding"} 64']
    # All replicas have died.
    - ['synod_group_shards{MEMBER, group_name="orders", state="unclaimed"} 8', 'synod_group_replicas{MEMBER, group_name="orders"} 0']
    # A pod that crashes in a loop, in a group beyond those with a name.
    - ['synod_group_shards{MEMBER, state="starting"} 8 8 stale _ 8x40', 'synod_group_shards{MEMBER, state="unclaimed"} _ _ 8 8 stale']
  silent:
    - ['synod_group_shards{MEMBER, group_name="ids", state="no_capacity"} 1021', 'synod_group_shards{MEMBER, group_name="ids", state="running"} 3']
    - ['synod_group_shards{MEMBER, group_name="orders", state="paused"} 1', 'synod_group_shards{MEMBER, group_name="orders", state="waiting"} 7']
    # All replicas have left.
    - ['synod_group_shards{MEMBER, group_name="orders", state="unclaimed"} 8 8 stale', 'synod_groups{MEMBER} 1 1 0x40']
    - ['synod_group_shards{MEMBER, group_name="a", state="starting"} 8 8 stale', 'synod_group_shards{MEMBER, group_name="b", state="starting"} _ _ 8 8 stale']
SynodShardUnserved:
  fires:
    - ['synod_group_unserved_shards{MEMBER, group_name="orders"} 4']
  silent:
    # A rollout without a surge.
    - ['synod_group_unserved_shards{MEMBER, group_name="orders"} 4 4 stale']
SynodGroupGone:
  fires:
    - ['synod_group_shards{MEMBER, group_name="orders", state="running"} 8 stale', 'synod_group_replicas{MEMBER, group_name="orders"} 2 stale', 'synod_groups{MEMBER} 1 0x40', 'synod_jobs{MEMBER} 0']
    # All replicas have died, so the plan remains.
    - ['synod_group_shards{MEMBER, group_name="orders", state="running"} 8 stale', 'synod_group_replicas{MEMBER, group_name="orders"} 2 0x40', 'synod_group_shards{MEMBER, group_name="orders", state="unclaimed"} _ 8x40', 'synod_groups{MEMBER} 1', 'synod_jobs{MEMBER} 0']
    # Only one of its shards is paused.
    - ['synod_group_shards{MEMBER, group_name="orders", state="running"} 8 stale', 'synod_group_replicas{MEMBER, group_name="orders"} 2 0x40', 'synod_group_shards{MEMBER, group_name="orders", state="paused"} _ 1x40', 'synod_group_shards{MEMBER, group_name="orders", state="no_capacity"} _ 7x40', 'synod_groups{MEMBER} 1', 'synod_jobs{MEMBER} 0']
  silent:
    # A paused group that was scaled to zero.
    - ['synod_group_shards{MEMBER, group_name="orders", state="running"} 8 stale', 'synod_group_replicas{MEMBER, group_name="orders"} 2 0x40', 'synod_group_shards{MEMBER, group_name="orders", state="paused"} _ 8x40', 'synod_groups{MEMBER} 1', 'synod_jobs{MEMBER} 0']
    # A rollout with Recreate.
    - ['synod_group_shards{MEMBER, group_name="orders", state="running"} 8 stale _ 8x40', 'synod_group_replicas{MEMBER, group_name="orders"} 2 stale _ 2x40', 'synod_groups{MEMBER} 1 0 0 1x40', 'synod_jobs{MEMBER} 0']
    # Another member leads.
    - ['synod_group_shards{MEMBER, group_name="orders", state="running"} 8 stale', 'synod_group_replicas{PEER, group_name="orders"} _ 2x40', 'synod_groups{PEER} _ 1x40', 'synod_jobs{PEER} 0']
    # No member leads.
    - ['synod_group_shards{MEMBER, group_name="orders", state="running"} 8 stale', 'synod_groups{MEMBER} 1 stale', 'synod_jobs{MEMBER} 0']
    # The group is now among those without a name.
    - ['synod_group_shards{MEMBER, group_name="orders", state="running"} 8 stale', 'synod_group_replicas{MEMBER} _ 2x40', 'synod_groups{MEMBER} 501', 'synod_jobs{MEMBER} 0']
    # A group that only lists its replicas.
    - ['synod_group_replicas{MEMBER, group_name="web"} 2 stale', 'synod_groups{MEMBER} 1 0x40', 'synod_jobs{MEMBER} 0']
    # The operator no longer passes on the series of the leader.
    - ['synod_group_shards{MEMBER, group_name="orders", state="running"} 8 stale', 'synod_groups{MEMBER} 1', 'synod_jobs{MEMBER} 0 stale', 'synod_jobs{PEER} 0']
SynodShardFailing:
  fires:
    - ['synod_group_shards{MEMBER, group_name="orders", state="failing"} 1']
    # The shard runs for a moment at each new replica.
    - ['synod_group_shards{MEMBER, group_name="orders", state="failing"} 1 1 stale 1 stale 1x40']
  silent:
    # One failure.
    - ['synod_group_shards{MEMBER, group_name="orders", state="failing"} 1 1 stale']
SynodShardCrashing:
  fires:
    - ['synod_group_crashing_shard{MEMBER, group_name="orders"} 0']
  silent:
    # Two nodes have failed in a row.
    - ['synod_group_crashing_shard{MEMBER, group_name="orders"} 5 5 stale']
SynodShardStuck:
  fires:
    - ['synod_group_shards{MEMBER, group_name="orders", state="stuck"} 1']
  silent:
    - ['synod_group_shards{MEMBER, group_name="orders", state="stuck"} 1 1 1 stale', 'synod_group_shards{MEMBER, group_name="orders", state="moving"} 2']
