package dev.quoin.kv.bench.workload;

import java.io.Serializable;

/** A range of value sizes in bytes, all of which are equally likely. */
public record ValueSizes(int min, int max) implements Serializable {
  public static ValueSizes of(int bytes) {
    return new ValueSizes(bytes, bytes);
  }

  public int mean() {
    return min + (max - min) / 2;
  }

  @Override
  public String toString() {
    return min == max ? Integer.toString(min) : min + "-" + max;
  }
}
