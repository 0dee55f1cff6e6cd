package dev.quoin.kv.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.BackupSchedule;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.ClientStatus;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.NodeStatus;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.watch.ToldChanges;
import dev.quoin.kv.spi.watch.WatchToken;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls deprecated names, which no other code uses. */
@SuppressWarnings("deprecation")
@Tag("compatibility")
final class DeprecatedNamesTest {
  @Test
  void deprecatedConstantsKeepTheirValues() {
    assertThat(Backup.USUAL_RATE).isEqualTo(32 << 20);
    assertThat(Backup.LEAST_RATE).isEqualTo(1 << 20);
    assertThat(BackupSchedule.LONGEST_INTERVAL).hasMinutes(10);
    assertThat(MmapLogOptions.LEAST_FILE_BYTES).isEqualTo(4 << 10);
    assertThat(MmapLogOptions.MOST_FILE_BYTES).isEqualTo(1 << 30);
    assertThat(new Response.Found(null).expiresAtMillis()).isEqualTo(Response.Found.UNTOLD);
  }

  @Test
  void deprecatedClientMethodsBehaveLikeTheirReplacements() {
    NodeStatus node =
        new NodeStatus(Endpoint.parse("localhost:1"), BreakerState.CLOSED, 1, 2, 3, 4);
    assertThat(node.callsUnderWay()).isEqualTo(2);
    assertThat(new ClientStatus(5, 6, List.of(node)).callsUnderWay()).isEqualTo(5);
    assertThatThrownBy(() -> KvClient.builder().closePatience(Duration.ofSeconds(-1)))
        .hasMessageContaining("closeTimeout");
  }

  @Test
  void giveWayReleasesAPortionOfTheReserve(@TempDir Path directory) throws Exception {
    SpaceReserve reserve = new SpaceReserve(Platform.system().files(), directory, 16 << 12);
    assertThat(reserve.giveWay()).isTrue();
    assertThat(directory.resolve(SpaceReserve.NAME)).hasSize(15 << 12);
  }

  @Test
  void toldChangesReturnsTheSameChangesAsTheToken() {
    Response.Changed changed =
        new Response.Changed(5, Bytes.utf8("k"), null, new Version(1, 0), 0, null);
    Response.Changes response =
        new Response.Changes(1, List.of(new Response.Changes.Part(1, 6, List.of(changed))));
    assertThat(ToldChanges.of(WatchToken.NOW, response))
        .hasSize(1)
        .isEqualTo(WatchToken.NOW.changesIn(response));
  }
}
