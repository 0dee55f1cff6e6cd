/**
 * Tests the limits in {@code docs/reference/limits.md} at their maximums, on real engines and
 * sockets. Start with {@code Store}; {@code LimitsPageTest} matches the tests to the page's rows.
 */
@NullMarked
package dev.quoin.kv.testkit.limits;

import org.jspecify.annotations.NullMarked;
