package dev.quoin.kv.transport.grpc.mapping;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.transport.grpc.v1.TransactRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class CounterCheckTest {
  @Test
  void boundsArriveIntact() {
    Check check = new Check.CounterBetween("a", utf8("x"), Long.MIN_VALUE + 1, 0);
    Request.Transact request = new Request.Transact(List.of(check), List.of(), List.of());

    assertThat(Transactions.transact(Transactions.transact(request).build())).isEqualTo(request);
  }

  @Test
  void absentBoundIsNoLimit() {
    TransactRequest.Builder sent = TransactRequest.newBuilder();
    sent.addChecksBuilder().getCounterBetweenBuilder().setKey(ByteString.copyFromUtf8("x"));

    assertThat(Transactions.transact(sent.build()).checks())
        .containsExactly(
            new Check.CounterBetween("default", utf8("x"), Long.MIN_VALUE, Long.MAX_VALUE));
  }
}
