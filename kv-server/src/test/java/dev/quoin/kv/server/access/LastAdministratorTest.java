package dev.quoin.kv.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Entry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class LastAdministratorTest {
  @Test
  void noChangeOfUsersOrRolesLeavesTheStoreWithoutAnAdministrator(@TempDir Path directory) {
    try (Kv kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)))) {
      Accounts accounts = new Accounts(kv);
      for (String name : List.of("ann", "bob")) {
        Entry user = FakeAccounts.administrator(name);
        kv.keyspace(Accounts.KEYSPACE).put(user.key(), user.value());
      }
      accounts.putRole("chief", List.of(Grant.parse("admin:*")));
      assertThat(accounts.removeUser("bob")).isTrue();
      accounts.changeRoles("ann", List.of("chief"));

      for (Runnable change :
          List.<Runnable>of(
              () -> accounts.removeUser("ann"),
              () -> accounts.changeRoles("ann", List.of()),
              () -> accounts.putUser("ann", "secret", List.of()),
              () -> accounts.removeRole("chief"),
              () -> accounts.putRole("chief", List.of(Grant.parse("read:*"))))) {
        assertThatThrownBy(change::run).hasMessageContaining("last administrator");
      }
      assertThat(accounts.users()).isEqualTo(Map.of("ann", List.of("chief")));
      assertThat(accounts.roles()).containsEntry("chief", List.of(Grant.parse("admin:*")));
    }
  }
}
