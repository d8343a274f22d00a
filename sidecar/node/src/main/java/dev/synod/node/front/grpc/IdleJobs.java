package dev.synod.node.front.grpc;

import com.google.protobuf.util.Timestamps;
import dev.synod.coordination.v1.PruneJobsResponse;
import dev.synod.job.JobRecord;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import java.util.ArrayList;
import java.util.List;

/** One page of {@code PruneJobs}: the values to delete, and the response. */
record IdleJobs(List<KeyValue> values, PruneJobsResponse response) {
    /** Examines the keys with these prefixes after {@code after}. A prefix without any counts as one. */
    static IdleJobs find(StoredJobs jobs, List<String> prefixes, String after, long idleSeconds,
            String listed, boolean isScoped) {
        List<KeyValue> idle = new ArrayList<>();
        var response = PruneJobsResponse.newBuilder();
        int left = JobService.PAGE_VALUES_MAX;
        for (KeyRange keys : prefixes.stream().sorted().map(KeyRange::prefix)
                .filter(range -> range.end().compareTo(after) > 0).limit(left).toList()) {
            List<KeyValue> values = jobs.values(keys.contains(after) ? keys.after(after) : keys, left);
            for (KeyValue value : values) {
                StoredJobs.Entry job = jobs.entry(value);
                JobRecord record = job == null ? null : job.record();
                if (job != null && record != null && job.isIdle(idleSeconds)) {
                    var namespace = new Namespace(Namespace.of(job.name()).name(), isScoped);
                    response.addJobsBuilder().setNamespace(namespace.name())
                            .setName(namespace.shown(job.name()))
                            .setDue(Timestamps.fromSeconds(record.next()));
                    idle.add(value);
                } else if (job != null) {
                    response.setKept(response.getKept() + 1);
                }
            }
            left -= Math.max(1, values.size());
            if (left == 0) {
                String last = values.isEmpty() ? keys.end() : values.getLast().key();
                response.setNextPageToken(new Page(0, last).token(listed));
                break;
            }
        }
        return new IdleJobs(idle, response.build());
    }
}
