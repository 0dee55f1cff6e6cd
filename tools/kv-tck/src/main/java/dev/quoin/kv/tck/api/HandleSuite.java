package dev.quoin.kv.tck.api;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.OpenReadView;
import dev.quoin.kv.OpenTransaction;
import dev.quoin.kv.Page;
import dev.quoin.kv.Reads;
import dev.quoin.kv.Scan;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the transactions and views that their caller ends. Skipped if the store lacks them. */
abstract class HandleSuite extends KvSuite {
  private static final String USERS = "users";
  private static final Bytes OWN = utf8("own");

  HandleSuite(KvTck subject) {
    super(subject);
  }

  @BeforeEach
  void skipIfUnsupported() {
    assumeSupported(() -> kv.begin().rollback());
    fill(4);
  }

  private static List<String> values(Page page) {
    return page.entries().stream().map(entry -> entry.value().toUtf8()).toList();
  }

  @Test
  void writesAreVisibleOnlyAfterTheCommit() {
    try (OpenTransaction tx = kv.begin()) {
      tx.put(USERS, key(0), OWN);
      assertThat(tx.get(USERS, key(0)).map(Entry::value)).contains(OWN);
      assertThat(users.get(key(0)).map(Entry::value)).contains(utf8("v0"));

      tx.commit(Duration.ofMinutes(1));

      assertThat(users.get(key(0)).map(Entry::value)).contains(OWN);
      assertThatIllegalStateException().isThrownBy(tx::commit);
      assertThatIllegalStateException().isThrownBy(() -> tx.delete(USERS, key(1)));
    }
  }

  @Test
  void transactionWithoutChecksOrWritesEndsNormally() {
    assertThatCode(() -> kv.begin().commit()).doesNotThrowAnyException();
    assertThatCode(() -> kv.begin().close()).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closeAndRollbackDiscardTheWrites(boolean rollsBack) {
    try (OpenTransaction tx = kv.begin()) {
      tx.get(USERS, key(1));
      tx.delete(USERS, key(0));
      users.delete(key(1));
      if (rollsBack) {
        tx.rollback();
        assertThatIllegalStateException().isThrownBy(tx::commit);
      }
    }
    assertThat(users.get(key(0))).isPresent();
  }

  @Test
  void conflictEndsTheTransactionWithoutItsWrites() {
    OpenTransaction tx = kv.begin();
    tx.get(USERS, key(0));
    tx.delete(USERS, key(1));
    users.put(key(0), OWN);

    refused(ErrorCode.CONFLICT, tx::commit);

    assertThat(users.get(key(1))).isPresent();
    assertThatIllegalStateException().isThrownBy(tx::commit);
    tx.close();
  }

  @Test
  void transactionThatOnlyReadValidatesEvenOneKeyWhenItCloses() {
    OpenTransaction stale = kv.begin();
    OpenTransaction current = kv.begin();
    OpenTransaction abandoned = kv.begin();
    stale.get(USERS, key(0));
    current.get(USERS, key(1));
    abandoned.get(USERS, key(0));
    users.put(key(0), OWN);

    refused(ErrorCode.CONFLICT, stale::close);
    stale.close();
    current.close();
    abandoned.rollback();
    abandoned.close();
  }

  @Test
  void uncheckedReadsSeeOwnWritesOnTheLatestDataAndNeverConflict() {
    try (OpenTransaction tx = kv.begin()) {
      Reads reads = tx.unchecked();
      tx.delete(USERS, key(0));
      tx.put(USERS, key(1), OWN);
      assertThat(values(reads.scan(USERS, Scan.all()))).containsExactly("own", "v2", "v3");
      assertThat(reads.get(USERS, key(2)).map(Entry::value)).contains(utf8("v2"));
      users.put(key(2), utf8("new"));
      users.put(utf8("a"), utf8("first"));

      assertThat(reads.getAll(USERS, List.of(key(2), key(0), key(1))).values())
          .map(Entry::value)
          .containsExactly(utf8("new"), OWN);
      assertThat(values(reads.scan(USERS, Scan.all().limit(1)))).containsExactly("first");
      tx.commit();
      assertThatIllegalStateException().isThrownBy(() -> reads.get(USERS, key(2)));
    }
  }

  @Test
  void uncheckedScanHidesNothingFromALaterCheckedOne() {
    OpenTransaction tx = kv.begin();
    tx.delete(USERS, key(0));
    tx.unchecked().scan(USERS, Scan.all().limit(1));
    assertThat(values(tx.scan(USERS, Scan.all().limit(1)))).containsExactly("v1");
    users.put(utf8("a"), OWN);

    refused(ErrorCode.CONFLICT, tx::commit);
  }

  @Test
  void scanAllReturnsAndChecksEachRange() {
    fill(200);
    List<Scan> scans =
        IntStream.range(0, 100)
            .mapToObj(i -> Scan.range(KeyRange.of(key(2 * i), key(2 * i + 2))).limit(1))
            .toList();
    OpenTransaction tx = kv.begin();
    tx.delete(USERS, key(2));

    List<Page> pages = tx.scanAll(USERS, scans);

    assertThat(pages).hasSize(100).allMatch(page -> page.entries().size() == 1);
    assertThat(pages.subList(0, 3)).flatMap(HandleSuite::values).containsExactly("v0", "v3", "v4");
    assertThat(values(pages.getLast())).containsExactly("v198");
    users.delete(key(198));
    refused(ErrorCode.CONFLICT, tx::commit);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void droppedKeyspaceIsAConflict(boolean isCreatedAgain) {
    OpenTransaction tx = kv.begin();
    assertThat(tx.get(USERS, utf8("absent"))).isEmpty();
    tx.put(USERS, utf8("absent"), OWN);
    assumeSupported(() -> kv.dropKeyspace(USERS));
    if (isCreatedAgain) {
      fill(4);
    }

    refused(ErrorCode.CONFLICT, tx::commit);

    assertThat(kv.keyspaces().contains(USERS)).isEqualTo(isCreatedAgain);
  }

  @Test
  void keyspaceThatIsCreatedMeanwhileIsNoConflict() {
    OpenTransaction tx = kv.begin();
    assertThat(tx.get("later", key(0))).isEmpty();
    tx.put("later", key(0), OWN);
    kv.keyspace("later").put(key(1), OWN);

    tx.commit();

    assertThat(kv.keyspace("later").count(KeyRange.all())).isEqualTo(2);
  }

  @Test
  void viewShowsOneStateUntilItIsClosed() {
    assumeSupported(() -> kv.openView(Set.of(USERS), Duration.ofMinutes(1)).close());
    OpenReadView view = kv.openView(Set.of(USERS), Duration.ofMinutes(1));
    users.delete(key(0));

    assertThat(view.count(USERS, KeyRange.all())).isEqualTo(4);

    view.close();
    view.close();
    assertThatIllegalStateException().isThrownBy(() -> view.get(USERS, key(1)));
  }
}
