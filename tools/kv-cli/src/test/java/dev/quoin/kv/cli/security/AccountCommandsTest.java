package dev.quoin.kv.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.command.NodeOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kv user} and {@code kv role} on a local store. */
@Tag("integration")
class AccountCommandsTest {
  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();

  private Answer run(Object... words) {
    return kv.run(words, "--data", directory.resolve("store"));
  }

  private void assertOk(Object... words) {
    Answer answer = run(words);
    assertThat(answer.code()).as(answer.err()).isZero();
    assertThat(answer.out()).isEqualTo("OK\n");
  }

  private void assertRejected(String message, Object... words) {
    Answer answer = run(words);
    assertThat(answer.code()).as(answer.out()).isEqualTo(2);
    assertThat(answer.err()).contains(message);
  }

  @Test
  void rolesAndUsersCanBeCreatedChangedListedAndRemoved() {
    run("put", "k", "v");
    assertOk("role", "create", "clerk", "read,write:carts", "read:users/eu-%E4");
    kv.withInput("one\r\n");
    assertOk("user", "create", "ann", "--role", "clerk");
    assertThat(run("role", "list").out()).isEqualTo("clerk\tread,write:carts read:users/eu-%E4\n");
    assertThat(run("user", "list", "-w", "json").out())
        .isEqualTo("{\"user\":\"ann\",\"roles\":\"clerk\"}\n");

    assertOk("user", "roles", "ann", "clerk", "admin");
    kv.withInput("\uFEFFtwo");
    assertOk("user", "password", "ann");
    assertThat(run("user", "list").out()).isEqualTo("ann\tclerk,admin\n");

    assertOk("role", "remove", "clerk");
    assertThat(run("user", "remove", "ann").err()).contains("last administrator");
    kv.withInput("three");
    assertOk("user", "create", "bob", "--role", "admin");
    Answer removed = run("user", "remove", "ann");
    assertThat(removed.out()).isEqualTo("OK\n");
    assertThat(removed.err()).contains("--role stay valid", "signing key");
    assertThat(run("user", "list").out() + run("role", "list").out()).isEqualTo("bob\tadmin\n");
  }

  @Test
  void userAndRoleCommandsExplainInvalidArguments() {
    run("put", "k", "v");
    assertRejected("such as read,write:carts", "role", "create", "r", "carts");
    assertRejected("such as read,write:carts", "role", "create", "r", "see:carts");
    assertRejected("whole keyspaces", "role", "create", "r", "admin:carts/x");
    assertRejected("hexadecimal", "role", "create", "r", "read:carts/%4");
    assertRejected("built-in role", "role", "create", "admin", "read:*");
    assertRejected("role r does not exist", "role", "remove", "r");
    assertRejected("user ann does not exist", "user", "remove", "ann");
    assertRejected("user ann does not exist", "user", "roles", "ann", "admin");
    assertRejected("is empty; it must contain the password", "user", "create", "ann");
    kv.withInput("secret\n");
    assertRejected(
        "role r does not exist (available: admin", "user", "create", "ann", "--role", "r");
    kv.withInput("secret\n");
    assertOk("user", "create", "ann");
    assertRejected("user ann already exists", "user", "create", "ann");
  }

  @Test
  void userOptionRequiresAPasswordAndARemoteNode() throws Exception {
    Path empty = Files.createFile(directory.resolve("empty"));
    assertRejected("a local store has no authentication", "get", "k", "--user", "ann");
    String[] nowhere = {"get", "k", "--endpoints", "localhost:1", "--user", "ann"};
    assertThat(kv.run((Object[]) nowhere).err()).contains("no password for user ann");
    assertThat(kv.run("get", "k", "--user", "ann", "--password-file", empty).err())
        .contains("is empty; it must contain the password");
    assertThat(kv.run("get", "k", "--user", "ann", "--password-file", "none").err())
        .contains("none does not exist");
  }

  @Test
  void aPasswordFileWithoutAUserCausesAWarning() {
    List<String> warnings = new ArrayList<>();
    Logger log = Logger.getLogger(NodeOptions.class.getName());
    log.setFilter(entry -> !warnings.add(entry.getMessage()));
    try {
      assertThat(kv.run("get", "k", "--password-file", "none", "--cert", "none").err())
          .contains("requires --ca");
    } finally {
      log.setFilter(null);
    }
    assertThat(warnings).singleElement().asString().contains("--password-file is ignored");
  }
}
