package dev.quoin.kv.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.spi.message.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

class RightsTest {
  @Test
  void settingACapacityNeedsAdminPermissionOnTheKeyspace() {
    Request set = new Request.SetCapacity("cache", Capacity.ofEntries(1));
    Rights user = new Rights(List.of(Grant.parse("read,write:*"), Grant.parse("admin:other")));
    assertThat(user.missing(set)).isEqualTo("admin:cache");
    assertThat(user.missing(new Request.GetCapacity("cache"))).isNull();
    assertThat(new Rights(List.of(Grant.parse("admin:cache"))).missing(set)).isNull();
  }
}
