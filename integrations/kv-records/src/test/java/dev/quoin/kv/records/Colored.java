package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import java.util.function.UnaryOperator;

/**
 * The row class of a later release, which has added a field to {@link Order}. The field is stored
 * as a last byte, and is 0 if it was never set.
 */
record Colored(Order order, byte color) {
  static final Codec<Colored> CODEC =
      Codec.of(
          row -> Order.CODEC.encode(row.order).concat(Bytes.copyOf(new byte[] {row.color})),
          bytes ->
              new Colored(Order.CODEC.decode(bytes.slice(0, bytes.length() - 1)), colorOf(bytes)));

  /** The earlier release's codec for the same rows, which skips the field. */
  static final Codec<Order> UNAWARE =
      new Codec<>() {
        @Override
        public Bytes encode(Order order) {
          return CODEC.encode(new Colored(order, (byte) 0));
        }

        @Override
        public Order decode(Bytes bytes) {
          return CODEC.decode(bytes).order;
        }

        @Override
        public Bytes rewrite(Bytes stored, UnaryOperator<Order> change) {
          return CODEC.encode(new Colored(change.apply(decode(stored)), colorOf(stored)));
        }
      };

  private static byte colorOf(Bytes row) {
    return row.byteAt(row.length() - 1);
  }
}
