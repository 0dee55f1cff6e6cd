package dev.quoin.kv.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.quoin.kv.Bytes;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

class LosslessTypesTest {

  enum Size {
    SMALL,
    LARGE
  }

  record Line(String sku, int count, Size size, double weight, Instant at, LocalDate day) {}

  record Team(List<String> members) {
    Team {
      if (members.isEmpty()) {
        throw new IllegalArgumentException("a team needs a member");
      }
    }
  }

  record Order(List<Line> lines, Map<String, Long> totals, BigDecimal price) {}

  static class Animal {
    public String name = "";
  }

  static final class Dog extends Animal {
    public String breed = "collie";
  }

  record Zoo(List<Animal> animals) {}

  record Hidden(@JsonProperty(access = JsonProperty.Access.READ_ONLY) String secret) {}

  private static Order order(Line line, String total, BigDecimal price) {
    return new Order(List.of(line), Map.of(total, 1L), price);
  }

  @Test
  void plainRecordIsReadBackOnlyOnceAndStillDecodesAtTheExtremes() {
    JsonCodec<Order> codec = JsonCodec.of(Order.class);
    var _ =
        codec.encode(
            order(
                new Line("a", 1, Size.SMALL, 1, Instant.EPOCH, LocalDate.EPOCH),
                "net",
                BigDecimal.ONE));
    for (Line line :
        List.of(
            new Line("\0\"", Integer.MIN_VALUE, Size.LARGE, Double.NaN, Instant.MAX, LocalDate.MAX),
            new Line("", 0, Size.SMALL, Double.NEGATIVE_INFINITY, Instant.MIN, LocalDate.MIN))) {
      Order order = order(line, "", new BigDecimal("1.50E+900"));

      Bytes json = codec.encode(order);
      assertThat(LosslessTypes.isReadable(order)).isTrue();
      assertThat(json.length())
          .isLessThan(LosslessTypes.maxBytes(new ObjectMapper().constructType(Order.class)));
      assertThat(codec.decode(json)).isEqualTo(order);
    }
  }

  @Test
  void laterValuesThatWouldBeLostAreStillRefused() {
    Line line = new Line("a", 1, Size.SMALL, 1, Instant.EPOCH, LocalDate.EPOCH);
    JsonCodec<Order> orders = JsonCodec.of(Order.class);
    JsonCodec<Zoo> zoos = JsonCodec.of(Zoo.class);
    var unusedOrder = orders.encode(order(line, "net", BigDecimal.ONE));
    var unusedZoo = zoos.encode(new Zoo(List.of(new Animal())));

    assertThatThrownBy(() -> orders.encode(order(line, "net", new BigDecimal("7".repeat(2_000)))))
        .hasMessageContaining("could not be read back");
    assertThatThrownBy(() -> orders.encode(order(line, "n".repeat(60_000), BigDecimal.ONE)))
        .hasMessageContaining("could not be read back");
    assertThatThrownBy(
            () -> orders.encode(order(line, "\uD83D\uDE00".substring(0, 1), BigDecimal.ONE)))
        .hasMessageContaining("could not be read back");
    assertThatThrownBy(() -> zoos.encode(new Zoo(List.of(new Dog()))))
        .hasMessageContaining("breed");
    assertThat(LosslessTypes.maxBytes(new ObjectMapper().constructType(Hidden.class)))
        .isEqualTo(LosslessTypes.NONE);
  }

  @Test
  void recordThatItsConstructorWouldRejectIsRefused() {
    JsonCodec<Team> teams = JsonCodec.of(Team.class);
    Team team = new Team(new ArrayList<>(List.of("ann")));
    var _ = teams.encode(team);
    team.members().clear();
    assertThatThrownBy(() -> teams.encode(team)).hasMessageContaining("a team needs a member");
  }
}
