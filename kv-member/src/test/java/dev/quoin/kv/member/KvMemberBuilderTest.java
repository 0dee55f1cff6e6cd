package dev.quoin.kv.member;

import static dev.quoin.kv.ErrorCode.INVALID_ARGUMENT;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.transport.Endpoint;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KvMemberBuilderTest {
  @TempDir Path home;

  @Test
  void peerPortIsAHundredAboveTheClientPortUnlessGiven() {
    assertThat(MemberAddress.parseAll("a=h:7400, b.2 = [::1]:7400/9000"))
        .containsExactly(
            new MemberAddress("a", new Endpoint("h", 7400), new Endpoint("h", 7500)),
            new MemberAddress("b.2", new Endpoint("::1", 7400), new Endpoint("::1", 9000)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          h:7400            | name=host:port
          a=h               | name=host:port
          a=http://h:7400   | name=host:port
          a=h:7400,         | name=host:port
          a=h:0             | from 1 to 65535
          a=h:65500         | from 1 to 65535
          a=0.0.0.0:7400    | the other members reach
          a/b=h:7400        | member name
          a=h:7400,a=i:7400 | the name a twice
          a=h:7400,b=h:7500 | the peer port of a and the client port of b
          """)
  void invalidMemberListIsRejectedWithItsFault(String list, String fault) {
    assertFails(INVALID_ARGUMENT, () -> KvMember.builder().members(list), fault);
  }

  @Test
  void incompleteOrInvalidOptionsFailBeforeTheDirectoryIsCreated() {
    KvMemberBuilder builder = KvMember.builder();
    assertFails(INVALID_ARGUMENT, builder::start, "name is not set");
    assertFails(INVALID_ARGUMENT, builder.name("x")::start, "list is not set");
    builder.members("a=127.0.0.1:7400", "b=127.0.0.1:7410");
    assertFails(INVALID_ARGUMENT, builder::start, "x, is not in the member list [a, b]");
    assertFails(INVALID_ARGUMENT, builder.name("a")::start, "directory is not set");
    assertFails(INVALID_ARGUMENT, () -> builder.directory(Path.of("")), "empty");
    assertFails(INVALID_ARGUMENT, () -> builder.memoryBytes(128), "32 MiB");
    assertFails(INVALID_ARGUMENT, () -> builder.memoryBytes(Long.MAX_VALUE), "heap");
    assertFails(INVALID_ARGUMENT, () -> builder.bind(" "), "empty");
    assertFails(
        INVALID_ARGUMENT, () -> builder.setting("cluster.founders.c", "h:1"), "member list");
    builder.directory(home.resolve("data")).setting("backup.schedul", "0 3 * * *");
    assertFails(INVALID_ARGUMENT, builder::start, "did you mean quoin.backup.schedule");
    assertFails(INVALID_ARGUMENT, builder.setting("backup", "x")::start, "backup");
    assertThat(home).isEmptyDirectory();
  }

  @Test
  void memberRefusesOpenPortsUntilTheyAreDecided() {
    KvMemberBuilder builder =
        KvMember.builder().name("a").directory(home.resolve("data")).members("a=127.0.0.1:7400");
    assertFails(INVALID_ARGUMENT, builder.bind("0.0.0.0")::start, "set quoin.security.enabled");
    builder.bind("127.0.0.1").setting("security.enabled", "true");
    assertFails(INVALID_ARGUMENT, builder::start, "quoin.cluster.peer.trusted-network");
    assertThat(home).isEmptyDirectory();
  }
}
