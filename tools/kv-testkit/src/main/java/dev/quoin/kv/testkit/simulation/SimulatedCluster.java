package dev.quoin.kv.testkit.simulation;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test method that takes a {@link VirtualCluster} and runs once per seed. The display name
 * of each run contains its seed, so a failure can be reproduced with {@link #seed}.
 *
 * <pre>{@code
 * @SimulatedCluster(seeds = 100)
 * void paymentIsAppliedOnce(VirtualCluster cluster) { … }
 * }</pre>
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@TestTemplate
@ExtendWith(SeededClusters.class)
public @interface SimulatedCluster {
  /** The first seed. */
  long seed() default 1;

  /** The number of consecutive seeds to run, starting at {@link #seed}. */
  int seeds() default 1;

  /** The number of nodes in the cluster. */
  int nodes() default 3;
}
