package dev.quoin.kv.transport.grpc.mapping;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.transport.grpc.v1.HelloResponse;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maps each {@link Feature} to the {@link HelloResponse} flag of the same name, if any. */
public final class HelloFeatures {
  private HelloFeatures() {}

  /** Returns whether a node is older than the previous release, which added this flag. */
  public static boolean isTooOld(HelloResponse hello) {
    return !hello.getMemberStatus();
  }

  /** Sets the flags of all features, including those that every supported release has. */
  public static HelloResponse.Builder announce(HelloResponse.Builder hello) {
    hello
        .setUpdates(true)
        .setTransactions(true)
        .setWatches(true)
        .setEventualPools(true)
        .setLeases(true)
        .setExpiringBatches(true)
        .setCapacities(true)
        .setSnapshots(true)
        .setNearCaches(true)
        .setWriteAll(true)
        .setCounterChecks(true)
        .setScannedExpiries(true)
        .setCountedBytes(true)
        .setKeyspaceNumbers(true)
        .setTupleRoutes(true)
        .setWatchedExpiries(true)
        .setMemberStatus(true);
    for (Feature feature : Feature.values()) {
      FieldDescriptor flag = flag(feature);
      if (flag != null) {
        hello.setField(flag, true);
      }
    }
    return hello;
  }

  /** Returns the features whose flag the node did not set. */
  public static List<Feature> missing(HelloResponse hello) {
    return Stream.of(Feature.values())
        .filter(feature -> {
          FieldDescriptor flag = flag(feature);
          return flag != null && !(Boolean) hello.getField(flag);
        })
        .toList();
  }

  private static @Nullable FieldDescriptor flag(Feature feature) {
    return HelloResponse.getDescriptor().findFieldByName(feature.name().toLowerCase(Locale.ROOT));
  }
}
