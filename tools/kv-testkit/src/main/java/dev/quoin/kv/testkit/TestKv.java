package dev.quoin.kv.testkit;

import dev.quoin.kv.Kv;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Injects an empty {@link Kv} into a parameter or field of a JUnit test, and closes it afterwards.
 *
 * <pre>{@code
 * @Test
 * void depositsAddUp(@TestKv Kv kv) { … }
 *
 * @Test
 * void depositsSurviveAFailure(@TestKv(cluster = true) Kv kv, @TestKv TestCluster cluster) { … }
 * }</pre>
 *
 * <p>Each test has one embedded store and one cluster, which its parameters, its fields and its
 * {@code BeforeEach} and {@code AfterEach} methods share. Static fields and the parameters of
 * constructors and {@code BeforeAll} methods share a store for the whole class instead. A {@link
 * TestCluster} is injected in the same way.
 */
@Target({ElementType.PARAMETER, ElementType.FIELD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(TestKvExtension.class)
public @interface TestKv {
  /**
   * Whether to inject a client of a three-node {@link TestCluster} instead of an embedded store.
   */
  boolean cluster() default false;
}
