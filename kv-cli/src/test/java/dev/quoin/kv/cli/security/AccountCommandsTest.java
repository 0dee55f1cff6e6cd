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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and roles of a store, as they are made at the command line. */
class AccountCommandsTest {
  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();

  private Answer run(Object... words) {
    Object[] all = new Object[words.length + 2];
    System.arraycopy(words, 0, all, 0, words.length);
    all[words.length] = "--data";
    all[words.length + 1] = directory.resolve("store");
    return kv.run(all);
  }

  private void done(Object... words) {
    Answer answer = run(words);
    assertThat(answer.code()).as(answer.err()).isZero();
    assertThat(answer.out()).isEqualTo("OK\n");
  }

  private void refused(String why, Object... words) {
    Answer answer = run(words);
    assertThat(answer.code()).as(answer.out()).isEqualTo(2);
    assertThat(answer.err()).contains(why);
  }

  @Test
  void rolesAndUsersAreMadeChangedListedAndRemoved() {
    run("put", "k", "v");
    done("role", "create", "clerk", "read,write:carts", "read:users/eu-%E4");
    kv.typing("one\r\n");
    done("user", "create", "ann", "--role", "clerk");
    assertThat(run("role", "list").out()).isEqualTo("clerk\tread,write:carts read:users/eu-%E4\n");
    assertThat(run("user", "list", "-w", "json").out())
        .isEqualTo("{\"user\":\"ann\",\"roles\":\"clerk\"}\n");

    done("user", "roles", "ann", "clerk", "admin");
    kv.typing("\uFEFFtwo");
    done("user", "password", "ann");
    assertThat(run("user", "list").out()).isEqualTo("ann\tclerk,admin\n");

    done("role", "remove", "clerk");
    done("user", "remove", "ann");
    assertThat(run("user", "list").out() + run("role", "list").out()).isEmpty();
  }

  @Test
  void whatMakesNoSenseIsRefusedWithWhatWasExpected() {
    run("put", "k", "v");
    refused("such as read,write:carts", "role", "create", "r", "carts");
    refused("such as read,write:carts", "role", "create", "r", "see:carts");
    refused("whole keyspaces", "role", "create", "r", "admin:carts/x");
    refused("hexadecimal", "role", "create", "r", "read:carts/%4");
    refused("built-in role", "role", "create", "admin", "read:*");
    refused("role r does not exist", "role", "remove", "r");
    refused("user ann does not exist", "user", "remove", "ann");
    refused("user ann does not exist", "user", "roles", "ann", "admin");
    refused("is empty; it must contain the password", "user", "create", "ann");
    kv.typing("secret\n");
    refused("role r does not exist (available: admin", "user", "create", "ann", "--role", "r");
    kv.typing("secret\n");
    done("user", "create", "ann");
    refused("user ann already exists", "user", "create", "ann");
  }

  @Test
  void whoCallsIsSaidWithAPasswordAndToNodesOnly() throws Exception {
    Path empty = Files.createFile(directory.resolve("empty"));
    refused("a local store has no authentication", "get", "k", "--user", "ann");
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
