package dev.synod.operator.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.synod.operator.model.Names;
import dev.synod.operator.plan.Slot;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MetricsTextTest {
    private final MetricsText text = new MetricsText(64 << 10);

    private String written() throws IOException {
        var out = new StringWriter();
        text.writeTo(out);
        return out.toString();
    }

    private void add(Slot slot, String lines) throws IOException {
        text.add(new Names("orders", "shop"), slot, ByteString.copyFromUtf8(lines));
    }

    @Test
    void eachSeriesGetsTheLabelsOfItsPodAndEachMetricIsDescribedOnce() throws IOException {
        String comments = "# HELP synod_jobs jobs, by client\n# TYPE synod_jobs gauge\n";
        add(Slot.voter(0), comments + "synod_jobs{client=\"a\\\"} \\\\\",team=\"b\"} 1.7E9\n");
        add(Slot.observer(1), comments + "synod_jobs 2\n");

        assertThat(written()).isEqualTo(comments + """
                synod_jobs{namespace="shop",pod="orders-0",synod_dev_cluster="orders",synod_dev_set="voter",\
                client="a\\"} \\\\",team="b"} 1.7E9
                synod_jobs{namespace="shop",pod="%s",synod_dev_cluster="orders",synod_dev_set="observer"} 2
                """.formatted(new Names("orders", "shop").pod(Slot.observer(1))));
    }

    @Test
    void theLinesOfEachMetricFormOneGroup() throws IOException {
        for (int member = 0; member < 2; member++) {
            add(Slot.voter(member), """
                    # TYPE synod_wait histogram
                    synod_wait_bucket{le="1"} 1
                    synod_wait_sum 1
                    # TYPE synod_wait_depth gauge
                    synod_wait_depth 1
                    """);
        }

        assertThat(written().replaceAll("\\{.*", "").lines()).containsExactly("# TYPE synod_wait histogram",
                "synod_wait_bucket", "synod_wait_sum", "synod_wait_bucket", "synod_wait_sum",
                "# TYPE synod_wait_depth gauge", "synod_wait_depth", "synod_wait_depth");
    }

    @Test
    void aMemberThatFillsTheMemoryDisplacesNoOther() throws IOException {
        add(Slot.voter(0), new Random(1).longs(10_000).mapToObj("synod_jobs{a=\"%s\"} 1\n"::formatted)
                .collect(Collectors.joining()));
        add(Slot.voter(1), "synod_jobs 1\n");

        assertThat(written().lines()).satisfiesExactly(
                line -> assertThat(line).isEqualTo("# missing shop/orders-0: the scrape is too large"),
                line -> assertThat(line).contains("pod=\"orders-1\""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"up 0", "synod_jobs", "synod_jobs one", "synod_jobs 1E999", "synod_jobs 1 2",
        "synod_jobs{a=\"1\",a=\"2\"} 1", "synod_jobs{a=\"1} 1", "synod_jobs{a=\"1\"b=\"2\"} 1",
        "synod_jobs{a=\"\\x\"} 1", "synod_jobs{namespace=\"other\"} 1", "synod_jobs{__name__=\"up\"} 1",
        "synod_jobs{synod_dev_agent_of=\"other\"} 1", "# TYPE synod_jobs odd", "# HELP synod_jobs \\"})
    void aLineThatIsInvalidOrClaimsAnotherSourceIsLeftOut(String line) throws IOException {
        add(Slot.voter(0), line + "\nsynod_groups 1\n");

        assertThat(written().lines()).singleElement().asString().startsWith("synod_groups{");
    }

    @Test
    void aMemberAddsALimitedNumberOfLinesOfAnyLength() throws IOException {
        add(Slot.voter(0), "synod_jobs{a=\"%s\"} 1\n".formatted("x\\n".repeat(300_000))
                + "synod_jobs 1\n".repeat(MetricsText.LINES_MAX));

        assertThat(written().lines().count()).isEqualTo(MetricsText.LINES_MAX);
    }
}
