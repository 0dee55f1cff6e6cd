package dev.quoin.kv.client.call;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.client.BulkheadOptions;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.wire.SnapshotToken;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.tck.internal.ForwardingStore;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Renewals reach a node that has answered none of the application's calls. */
class RenewalsTest {
  private final ClientFixture fixture = new ClientFixture();

  static List<Request> renewals() {
    Request renew =
        new Request.Update(
            Leases.KEYSPACE, KEY, new Edit.Lease(Edit.Lease.Action.RENEW, 1, 10_000));
    return List.of(
        new Request.Transact(List.of(), List.of(renew), List.of()),
        new Request.GetAll(Leases.KEYSPACE, List.of(KEY), ReadOptions.DEFAULT),
        SnapshotToken.renewal(KEY),
        new Request.Revalidate("users", List.of(KeyRange.all()), Bytes.EMPTY));
  }

  private void startPuts(int count) {
    for (int i = 0; i < count; i++) {
      ClientFixture.ignore(fixture.keyspace().put(KEY, VALUE));
    }
    fixture.advanceMillis(50);
  }

  private void assertArrives(Request renewal) {
    fixture.node.calls.clear();
    ClientFixture.ignore(
        ForwardingStore.behind(fixture.client())
            .background()
            .submit(renewal, Duration.ofSeconds(3).toNanos(), Decoders.RESPONSE));
    fixture.advanceMillis(20);
    assertThat(fixture.node.calls).extracting(call -> call.request).containsExactly(renewal);
  }

  @ParameterizedTest
  @MethodSource("renewals")
  void renewalPassesAFullBulkheadSessionAndPool(Request renewal) {
    fixture.builder.pool(PoolOptions.defaults().callsPerConnection(16));
    startPuts(5_000);
    assertArrives(renewal);
  }

  @ParameterizedTest
  @MethodSource("renewals")
  void renewalPassesTheLimitsThatTheApplicationHasSet(Request renewal) {
    fixture.builder.bulkhead(new BulkheadOptions(2, 0));
    startPuts(2);
    assertArrives(renewal);
  }

  @Test
  void releaseOfALockPassesAFullBulkheadAndSessionAndIsRepeated() {
    Request step =
        new Request.Update(Leases.KEYSPACE, KEY, new Edit.Lease(Edit.Lease.Action.RELEASE, 1, 0));
    Request release = new Request.Transact(List.of(), List.of(step), List.of());
    startPuts(5_000);

    assertArrives(release);
    fixture.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    fixture.advanceMillis(500);

    assertThat(fixture.node.calls).extracting(call -> call.request).contains(release);
  }

  @Test
  void closeOfASnapshotPassesAFullBulkhead() {
    startPuts(5_000);

    assertArrives(new Request.CloseSnapshot(KEY));
  }

  @Test
  void renewalsGetOneConnectionOfTheirOwnOnlyWhileTheOthersAreBusy() {
    startPuts(1);
    ClientFixture.answer(fixture.node.take());
    assertArrives(renewals().get(0));
    ClientFixture.answer(fixture.node.take());
    assertThat(fixture.node.connects).isEqualTo(1);

    startPuts(1);
    renewals().forEach(this::assertArrives);
    assertThat(fixture.node.connects).isEqualTo(2);
  }

  @Test
  void renewalSharesAConnectionIfTheNodeAcceptsNoOther() {
    startPuts(1);
    fixture.node.connectFailure =
        KvException.notApplied(ErrorCode.OVERLOADED, "too many connections");
    renewals().forEach(this::assertArrives);
  }
}
