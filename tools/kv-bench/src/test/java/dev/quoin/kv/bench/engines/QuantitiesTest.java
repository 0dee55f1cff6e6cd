package dev.quoin.kv.bench.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.bench.Quantities;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class QuantitiesTest {
  @Test
  void sizesAndDurationsAreConvertedToTheUnitOfTheOption() {
    assertThat(new Quantities.InMib().convert("3")).isEqualTo(3);
    assertThat(new Quantities.InMib().convert("1GiB")).isEqualTo(1024);
    assertThat(new Quantities.InMillis().convert("2s")).isEqualTo(2000);
    assertThat(new Quantities.InWholeSeconds().convert("2m")).isEqualTo(120);
    assertThat(new Quantities.InMinutes().convert("30s")).isEqualTo(0.5);
    assertThat(new Quantities.InMinutes().convert("0.25")).isEqualTo(0.25);

    EnginesCommand command =
        CommandLine.populateCommand(
            new EnginesCommand(), "--value-bytes=100,4KiB", "--cap-seconds=500ms");
    assertThat(command.valueBytes).map(sizes -> sizes.max()).containsExactly(100, 4096);
    assertThat(command.capSeconds).isEqualTo(0.5);
  }

  @Test
  void sizeOptionRejectsFractionalResultsAndTimeUnits() {
    assertThatThrownBy(() -> new Quantities.InMib().convert("1MB"))
        .hasMessageContaining("whole number of MiB");
    assertThatThrownBy(() -> new Quantities.InBytes().convert("5d"))
        .hasMessageContaining("such as 4MiB");
  }
}
