package dev.quoin.kv.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class KindTableTest {
  private sealed interface Shape {}

  private sealed interface Round extends Shape {}

  private record Point() implements Shape {}

  private record Line(int length) implements Shape {}

  private record Circle() implements Round {}

  private final KindTable<Shape, StringBuilder, String> table =
      new KindTable<>(Shape.class, (out, number) -> out.append(number).append(':'));

  KindTableTest() {
    table.addEmpty(1, Point.class, new Point());
    table.addIf(4, Line.class, line -> line.length() == 1, (out, line) -> {}, in -> new Line(1));
    table.add(
        2,
        Line.class,
        (out, line) -> out.append(line.length()),
        in -> new Line(Integer.parseInt(in)));
  }

  private String write(Shape shape) {
    StringBuilder out = new StringBuilder();
    table.write(out, shape);
    return out.toString();
  }

  @Test
  void firstRowThatAcceptsAMessageEncodesIt() {
    assertThat(write(new Point())).isEqualTo("1:");
    assertThat(write(new Line(1))).isEqualTo("4:");
    assertThat(write(new Line(7))).isEqualTo("2:7");
    assertThat(table.read("7", 2, IllegalStateException::new)).isEqualTo(new Line(7));
  }

  @Test
  void recordWithoutARowIsListedAndNeverWritten() {
    assertThat(table.withoutRow()).containsExactly(Circle.class);
    assertThatThrownBy(() -> write(new Circle())).hasMessageContaining("does not support Circle");
  }

  @Test
  void numberWithoutARowIsMalformed() {
    for (int number : new int[] {0, 3, 5}) {
      assertThatThrownBy(() -> table.read("", number, IllegalStateException::new))
          .isInstanceOf(IllegalStateException.class)
          .hasMessage(number + " (expected: 1 to 4)");
    }
  }

  @Test
  void numberCannotBeUsedTwice() {
    assertThatThrownBy(() -> table.addEmpty(2, Circle.class, new Circle()))
        .hasMessage("two rows have the number 2");
  }
}
