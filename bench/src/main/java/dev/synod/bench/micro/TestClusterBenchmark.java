package dev.synod.bench.micro;

import dev.synod.testkit.TestCluster;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** The time that a cluster of the testkit adds to a test of an application. */
@State(Scope.Thread)
public class TestClusterBenchmark {
    /** The size of the cluster. */
    @Param({"1", "3"}) public int members;

    /** Starts a cluster, waits until it serves, and closes it. */
    @Benchmark
    public void startAndClose() {
        TestCluster.start(members).close();
    }
}
