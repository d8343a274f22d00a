package dev.synod.node.front.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.synod.coordination.v1.KeyValue;
import dev.synod.coordination.v1.ListValuesResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JsonTest {
    @Test
    void valuesArePrintedAsProtobufPrintsThem() {
        KeyValue value = KeyValue.newBuilder().setKey("@team/a.b-c_d")
                .setValue(ByteString.copyFrom(new byte[] {-1, -2, 0, 7})).setCreateRevision(1)
                .setModRevision(Long.MAX_VALUE).setVersion(3).setBoundSessionId(4).build();
        ListValuesResponse page = ListValuesResponse.newBuilder().addValues(value)
                .addValues(KeyValue.getDefaultInstance()).setNextPageToken("next").setCount(5).setRevision(6)
                .build();

        for (Message message : List.of(value, page, ListValuesResponse.getDefaultInstance())) {
            assertThat(Json.of(message)).isEqualTo(Json.byReflection(message));
        }
    }
}
