package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.run.Label;
import java.io.Serializable;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A workload in which several threads make random calls for a given time.
 *
 * @param percents the share of each kind of call. They add up to 100
 * @param rate the calls per second of all threads together, or 0 for as many as the store can take
 */
public record Mix(
    Row row,
    Map<Call, Integer> percents,
    Distribution distribution,
    int threads,
    double seconds,
    double rate)
    implements Serializable {
  /** A scan reads up to this many entries, as in YCSB. */
  static final int MAX_SCAN_ENTRIES = 100;

  /** A kind of call. */
  public enum Call {
    GET,
    /** Overwrites an existing key. */
    PUT,
    /** Adds a key at a scattered place. */
    INSERT,
    SCAN,
    /** Reads a key and then overwrites it, without a transaction. */
    RMW;

    boolean writes() {
      return this != GET && this != SCAN;
    }

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** How calls choose their keys. */
  public enum Distribution {
    UNIFORM,
    /** A few of the loaded keys, which are scattered, get most calls. */
    ZIPFIAN,
    /** Likewise, but those are the keys that were added last. */
    LATEST;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Mix {
    percents = new EnumMap<>(percents);
    percents.values().removeIf(percent -> percent == 0);
    percents = Collections.unmodifiableMap(percents);
  }

  /** Returns the calls of one of YCSB's core workloads. */
  public static Map<Call, Integer> percentsOf(Row ycsb) {
    return switch (ycsb) {
      case A -> Map.of(Call.GET, 50, Call.PUT, 50);
      case B -> Map.of(Call.GET, 95, Call.PUT, 5);
      case C -> Map.of(Call.GET, 100);
      case D -> Map.of(Call.GET, 95, Call.INSERT, 5);
      case E -> Map.of(Call.SCAN, 95, Call.INSERT, 5);
      case F -> Map.of(Call.GET, 50, Call.RMW, 50);
      default -> throw new IllegalArgumentException(ycsb + " is not one of YCSB's workloads");
    };
  }

  /** Returns the distribution that a workload has by default. */
  public static Distribution distributionOf(Row row) {
    return switch (row) {
      case MIXED -> Distribution.UNIFORM;
      case D -> Distribution.LATEST;
      default -> Distribution.ZIPFIAN;
    };
  }

  public boolean has(Call call) {
    return percents.containsKey(call);
  }

  /**
   * Returns whether contenders may run this in turns. A write leaves work for the background, and a
   * fixed rate cannot pause.
   */
  public boolean takesTurns() {
    return rate == 0 && percents.keySet().stream().noneMatch(Call::writes);
  }

  /** Returns the same calls without a fixed rate. */
  Mix unpaced() {
    return new Mix(row, percents, distribution, threads, seconds, 0);
  }

  /** Returns a kind of call for each of a hundred equally likely draws. */
  Call[] draws() {
    return percents.entrySet().stream()
        .flatMap(share -> Collections.nCopies(share.getValue(), share.getKey()).stream())
        .toArray(Call[]::new);
  }

  /** Returns the labels that tell this from the other mixes of a run. */
  public Map<Label, Object> labels() {
    return Map.of(Label.WORKLOAD, row.text(), Label.THREADS, threads);
  }

  /** Returns a description without the threads, such as "95% get, 5% put, zipfian". */
  public String describe() {
    return percents.entrySet().stream()
            .map(share -> share.getValue() + "% " + share.getKey().text())
            .collect(Collectors.joining(", "))
        + (distribution == Distribution.UNIFORM ? "" : ", " + distribution.text());
  }
}
