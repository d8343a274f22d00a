"""The trials of tests/company/run. Its only argument may be --full."""

import itertools
import re
import resource
import sys
import time
import traceback
from pathlib import Path

from api import condition, each, is_ready, path, until
from company import Company
from processes import SHIFTED, TREE, set_shift

FULL = sys.argv[1:] == ["--full"]
CLUSTER = "platform-0"
CHECK_SECONDS = 300  # the operator reads the objects of each team this often
STAGE_SECONDS = 900
passed = []


def report(text, seconds=None, goal=None):
    passed.append(text)
    time_taken = "" if seconds is None else f": {seconds:.1f} s"
    print(f"ok {text}{time_taken}" + ("" if goal is None else f" ({'goal' if seconds <= goal else 'MISSES'} {goal} s)"))


def object_reads(company):
    return sum(map(company.api.reads, ["secrets", "configmaps", "coordinationbindings"]))


def idle(company, seconds):
    """Measures for this time, and returns the reads of the kinds that teams have, in a minute."""
    active = company.operators[company.active()]

    def sample():
        requests = sum(it.metric("synod_operator_api_requests_total") for it in company.operators.values())
        return [requests, active.processor_seconds(), object_reads(company)]

    before = sample()
    time.sleep(seconds)
    requests, processor, reads = [(end - start) / seconds for start, end in zip(before, sample(), strict=True)]
    print(
        f"   idle: {requests:.1f} requests a second; the active operator uses {processor * 1000:.0f}m CPU, "
        f"{active.mebibytes('VmRSS')} MiB (at most {active.mebibytes('VmHWM')}), and its caches "
        f"{active.metric('synod_operator_cache_bytes') / 2**20:.1f} MiB"
    )
    return reads * 60


def burst(company, note):
    """Without --full, a busy machine slows the pods down, so that it cannot make them fail."""
    teams, count, rate = list(company.teams), 500 if FULL else 40, 20
    connections = each(lambda _: company.api.connect(), range(count))
    reads, begun = company.api.reads("coordinationbindings"), time.monotonic()

    def create(number):
        time.sleep(max(0, begun + number / rate - time.monotonic()))
        sent = time.monotonic()
        refusal = company.admit(teams[number % len(teams)], connections[number])
        connections[number].close()
        return refusal, time.monotonic() - sent

    refusals, times = zip(*each(create, range(count), count if FULL else 2), strict=True)
    refused = [it for it in refusals if it]
    assert not refused, f"{len(refused)} of {count} pods were refused{note}: {refused[0]}"
    assert company.api.reads("coordinationbindings") == reads, "the webhook has read bindings"
    report(f"none of {count} pods is refused{note}, and none needs a request; the slowest", max(times))


def bursts(company):
    burst(company, "")
    company.mocks.delay.value = 0.2
    burst(company, " if the API server answers 0.2 s late")
    company.mocks.delay.value = 0
    with company.throttled():
        until(lambda: company.api.refusals() > 10, "the API server answers with 429", 1)
        burst(company, " if it answers the operator with 429")
    print(f"   the API server has answered {company.api.refusals():.0f} requests with 429")
    company.await_clusters()


def new_team(company, note):
    team = company.add_namespace(f"new-{next(company.numbers)}")
    company.teams[team] = CLUSTER
    company.allow(CLUSTER)
    company.bind(team)
    report(f"a new team{note} gets its first pod", until(lambda: not company.admit(team), "a pod is admitted"), 10)
    assert company.binding(team)["status"]["agent"]["synodNamespace"] == team, "the new team is not separate"
    assert not company.members[CLUSTER].is_deleted(), "a new team restarts a member"
    return team


def remove_team(company, team):
    del company.teams[team]
    company.allow(CLUSTER)

    def is_refused():  # by both operators
        return all("does not allow this namespace" in company.admit(team) for _ in range(4))

    report("the pods of a removed team are refused", until(is_refused, "the pods are refused"), 10)


def broken_teams(company):
    broken = list(company.teams)[: 20 if FULL else 9]  # more than the operator has workers
    company.break_policies(broken)
    each(lambda team: company.bind(team, "second"), broken)
    remove_team(company, new_team(company, f" beside {len(broken)} whose policy webhook hangs"))
    for team in broken:
        until(
            lambda it=team: "the API server" in condition(company.binding(it, "second"), "Ready").get("message", ""),
            "a reason",
        )
        assert not company.admit(team), "the first binding of a broken team must still work"
    company.break_policies([])
    until(lambda: all(is_ready(company.binding(team, "second")) for team in broken), "the broken teams recover")
    report("each broken binding has the reason in its status, and recovers")
    each(lambda team: company.api.send("DELETE", path("coordinationbindings", team, "second")), broken)


def taken_name(company):
    """If a pass read one Secret for each team, its decision would be too old for a step."""
    member, teams = company.members[CLUSTER], list(company.teams.values()).count(CLUSTER)
    company.api.send("POST", path("secrets", CLUSTER), {"metadata": {"name": "shared-client.taken"}})
    company.teams["taken"] = CLUSTER
    company.allow(CLUSTER)

    def problem():
        return condition(company.api.get("coordinationclusters", CLUSTER, "shared"), "Degraded").get("message", "")

    until(lambda: "Secret shared-client.taken does not belong" in problem(), "the cluster names the Secret")
    company.mocks.delay.value = min(0.1, 9 / teams)
    company.annotate(CLUSTER, "synod.dev/restart")
    report(f"a cluster with {teams} teams and a taken name takes a step", until(member.is_deleted, "a restart"))
    company.mocks.delay.value = 0
    del company.teams["taken"]
    company.allow(CLUSTER)
    member.restart()
    company.await_clusters()


def deleted_secret(company):
    company.api.send("DELETE", path("secrets", "team-1", "shared-binding"))
    company.copy(company.admitted(), "team-1", "needs-it")
    seconds = until(lambda: company.api.get("secrets", "team-1", "shared-binding"), "the Secret returns")
    report("a deleted Secret returns for a new pod", seconds, 60)


def dead_api_server(company):
    """Only a working watch shows the new candidates, the new team, and the change of its cluster."""
    candidate, number = company.candidate(), company.active()
    company.mocks.power_cuts.value += 1
    assert not company.admit("team-0"), "a ready team needs no API server"
    company.elections.append("team-0")
    election = len(company.elections) - 1
    company.add_election(candidate, election)
    seconds = until(lambda: company.is_labelled(election), "the new leader gets its label")
    report("after all connections to the API server have died, a new leader gets its label", seconds, 30)
    active = company.operators[number]
    until(lambda: active.is_active() or active.has_lost_lease(), "the active operator continues or ends")
    if active.has_lost_lease():
        company.start_operator(number)
    until(lambda: all(it.is_ready() for it in company.operators.values()), "both operators are ready")
    remove_team(company, new_team(company, " after that"))


def rollout(company):
    old = company.active()
    company.stop_operator(1 - old)
    seconds = company.start_operator(1 - old).start_seconds
    company.stop_operator(old)
    report(f"in a rollout, an operator is ready after {seconds:.0f} s; a label moves", company.hand_over(0), 5)
    company.start_operator(old)


def many_bindings(company):
    """They name a cluster that does not exist, which everybody with the role edit may do."""
    teams = list(company.teams)
    added = [(teams[it % len(teams)], f"more-{it}") for it in range(6000 - len(teams))]
    each(lambda it: company.bind(*it, cluster="none"), added)
    until(
        lambda: condition(company.binding(*added[-1]), "Ready").get("reason") == "NotAllowed", "the last has a status"
    )
    rollout(company)
    remove_team(company, new_team(company, " among 6,000 bindings"))
    for operator in company.operators.values():
        assert operator.is_ready(), f"{operator.name} is not ready"
        assert not operator.metric("synod_operator_cache_full"), f"{operator.name} is full"
    idle(company, 30)
    report("both operators work with 6,000 bindings")


def unreadable_binding(company):
    """The API server accepts any value in this field. The binding stays during all later trials."""
    team, cpu = company.add_namespace("odd"), []
    for _ in range(200):
        cpu = [cpu]
    spec = {"cluster": {"namespace": CLUSTER, "name": "shared"}, "agent": {"resources": {"requests": {"cpu": cpu}}}}
    company.create("CoordinationBinding", team, "shared", spec)
    operators = company.operators.values()
    until(lambda: all("synod_operator_unreadable{" in it.metrics_with_names() for it in operators), "both name it")
    until(lambda: "is nested too deeply" in company.admit(team), "its pods are refused with the reason")
    report("a binding that cannot be read is named")


def documented_metrics(company):
    texts = [(TREE / it).read_text() for it in ["docs/operate/metrics.md", "charts/synod/files/alerts.yaml"]]
    names, served = set(re.findall(r"synod_operator_\w+", "".join(texts))), company.operators[0].get("/metrics")
    served += company.operators[0].metrics_with_names()
    missing = [name for name in names if f"\n{name}" not in served]
    assert not missing, f"the operator does not report {missing}"
    report(f"the operator reports all {len(names)} metrics of its own that the manual and the alerts name")


def within_limit(company):
    limit = int(company.installation.resources["limits"]["memory"].removesuffix("Mi"))
    peak = max(it.mebibytes("VmHWM") for it in company.operators.values())
    assert peak < limit, f"an operator has used {peak} MiB, and its limit is {limit} MiB"
    report(f"the operators have used at most {peak} of {limit} MiB")


def new_authority(company):
    """One operator and the member get clocks that skip the time of each stage. One team cannot be written."""
    each(company.stop_operator, list(company.operators))
    company.start_operator(0, SHIFTED)
    broken, *teams = [team for team, of in company.teams.items() if of == CLUSTER]
    company.break_policies([broken], hangs=False)
    minutes = itertools.count(1)

    def stage():
        return company.api.get("secrets", CLUSTER, "shared-ca")["metadata"]["annotations"]["synod.dev/rotation-stage"]

    def copies():
        found = company.api.list("secrets", "fieldSelector=metadata.name=shared-binding")
        return {it["metadata"]["namespace"]: it["data"] for it in found if it["metadata"]["namespace"] in teams}

    def skip_minute_unless(is_done):
        company.members[CLUSTER].mount()
        return is_done() or set_shift(60 * next(minutes))

    def names_broken_team():
        cluster = company.api.get("coordinationclusters", CLUSTER, "shared")
        return f"{broken}/shared-binding" in condition(cluster, "Degraded").get("message", "")

    before = copies()
    company.annotate(CLUSTER, "synod.dev/renew-certificates")
    until(lambda: stage() == "TRUSTING", "the replacement begins")
    for current, changed in [("TRUSTING", "ca.crt"), ("ISSUED", "tls.crt"), ("STEADY", "ca.crt")]:

        def have_stage(before=before, changed=changed):
            return all(data[changed] != before[team][changed] for team, data in copies().items())

        report(f"all {len(teams)} teams get the stage {current}", until(have_stage, current, 1), STAGE_SECONDS)
        assert stage() == current, f"the stage {current} has ended before its time"
        before = copies()
        if current != "STEADY":
            minutes = itertools.count(next(minutes) + STAGE_SECONDS // 60)
            until(lambda it=current: skip_minute_unless(lambda: stage() != it), "the next stage", 3)
        if current == "TRUSTING":
            until(names_broken_team, "the cluster names the team that cannot be written")
    assert len({data["ca.crt"] for data in before.values()}) == 1, "the teams trust different authorities"
    report("the team that cannot be written is named, and does not stop the replacement")


def grow(company, clusters, teams, pods):
    print(f"== {clusters} clusters, {teams} teams, {pods} pods with agents")
    company.add_clusters(clusters)
    known = len(company.teams)
    of_clusters = idle(company, 60) if known else None
    company.add_teams(teams)
    reads = company.pod_reads_of_others()
    company.add_pods(pods)
    assert company.pod_reads_of_others() == reads, "an operator has read single pods"
    report("new pods get their labels and annotations without a read")
    if known:
        time.sleep(CHECK_SECONDS / 5)  # new pods cause one more check of their binding
        cost = (idle(company, CHECK_SECONDS) - of_clusters) / (teams - known)
        assert cost <= 1, f"an idle team costs {cost:.2f} requests a minute"
        report(f"an idle team costs {cost:.2f} requests a minute")
    elif FULL:
        idle(company, 60)


def main():
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    company = Company()
    for size in [(3, 30, 300), (30, 300, 3000)] if FULL else [(1, 10, 36)]:
        grow(company, *size)
    unreadable_binding(company)
    documented_metrics(company)
    bursts(company)
    remove_team(company, new_team(company, ""))
    for trial in [broken_teams, taken_name, deleted_secret, dead_api_server, within_limit, rollout]:
        trial(company)
    if FULL:
        many_bindings(company)
    within_limit(company)
    new_authority(company)


if __name__ == "__main__":
    try:
        main()
    except Exception as error:
        traceback.print_exc()
        print(f"FAILED {error}; the logs are in {Path.cwd()}\n{len(passed)} passed, 1 failed")
        sys.exit(1)
    print(f"{len(passed)} passed, 0 failed")
