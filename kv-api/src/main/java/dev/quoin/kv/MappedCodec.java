package dev.quoin.kv;

import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The result of {@link Codec#map}. */
record MappedCodec<T, U>(
    Codec<T> base, Function<? super T, ? extends U> read, Function<? super U, ? extends T> write)
    implements Codec<U> {
  @Override
  public Bytes encode(U value) {
    return base.encode(write.apply(value));
  }

  @Override
  public U decode(Bytes bytes) {
    return read.apply(base.decode(bytes));
  }

  @Override
  public Bytes rewrite(Bytes stored, UnaryOperator<U> change) {
    return base.rewrite(stored, value -> write.apply(change.apply(read.apply(value))));
  }

  @Override
  public boolean keepsOrder() {
    return base.keepsOrder();
  }
}
