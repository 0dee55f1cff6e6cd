package dev.quoin.kv.tck.internal.search;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a campaign test that takes a {@code long} seed, and runs once for each of consecutive
 * seeds, also after a failure. With {@code -Dquoin.search.seconds}, it starts seeds for that long.
 * A test whose runs have no natural end also takes an {@link java.time.Instant}, at which it should
 * stop.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@TestTemplate
@Tag("campaign")
@Tag("search")
@ExtendWith(SearchRuns.class)
public @interface SeedSearch {
  /** The number of seeds without a time limit; see {@link dev.quoin.kv.tck.Seeds#rounds(int)}. */
  int seeds();
}
